#!/usr/bin/env bash
# Installs the npm package from its tarball into a Vite project with TypeScript and React, checks the
# types of the manual's example, and builds the project. Usage: npm_test.sh TARBALL
# tests/browser/component_test.mjs runs the same example in Chromium.
set -euo pipefail
tarball=$(realpath "${1:?usage: npm_test.sh TARBALL}")
root=$(cd "$(dirname "$0")/../.." && pwd)
project=$root/build/npm
rm -rf "$project"
mkdir -p "$project"
cd "$project"

echo '{"private":true,"type":"module"}' >package.json
npm install --silent --ignore-scripts "$tarball" vite@7 typescript@5 react@19 react-dom@19 \
  @types/react@19 @types/react-dom@19
# shellcheck disable=SC2016 # Markdown fences, not commands
sed -n '/^```tsx/,/^```$/{/^```/!p}' "$root/docs/web/search-box.md" >field.tsx
cat >main.tsx <<'END'
import { createRoot } from "react-dom/client";
import { CityField } from "./field";

createRoot(document.forms[0]).render(<>
  <CityField url="/api/v1/collections/cities" name="city" saved={{ id: "muc", text: "Munich" }} />
  <trifecta-results url="/api/v1/collections/cities" facets="country" limit={10} ontrifecta-select={(event) => event.detail.id} />
</>);
// @ts-expect-error
<trifecta-results facets={5} />;
END
echo '<!DOCTYPE html><form></form><script type="module" src="/main.tsx"></script>' >index.html
echo '{"compilerOptions":{"strict":true,"noEmit":true,"jsx":"react-jsx","target":"es2022","module":"preserve","skipLibCheck":false,"types":[]}}' >tsconfig.json
node_modules/.bin/tsc
node_modules/.bin/vite build --logLevel warn
grep -q 'trifecta-cards' dist/assets/*.js || { echo "the bundle lacks the elements" >&2; exit 1; }
node --input-type=module -e 'import "trifecta-search"'  # as a server that renders pages does
echo "the npm package works"
