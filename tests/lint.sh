#!/usr/bin/env bash
# Lints the files given, or every file that release bcc00388 did not have: clang-tidy for C++, flake8
# and mypy for Python, ESLint and TypeScript's checker for JavaScript. Tests (*_test.*, test_*) are
# linted but not type-checked. `./dev lint` and `./dev check` configure build/clang and call this.
set -euo pipefail
cd "$(dirname "$0")/.."

failed=0

# lint_exempt.txt lists the sources of bcc00388. Edit a line when its file moves; never add one.
new_files() {
  git ls-files --cached --others --exclude-standard | grep -vxFf tests/lint_exempt.txt
}

# Sets the array NAME to the files that match PATTERN and do not match EXCEPT.
select_files() {
  mapfile -t "$1" < <(printf '%s\n' "${files[@]}" | grep -E "$2" | grep -vE "${3:-^$}")
}

lint_cpp() {
  local sources
  select_files sources '\.(cc|h)$'
  ((${#sources[@]} == 0)) || tests/lint_cpp.py "${sources[@]}"
}

# The build compiles no C, so there is no command to look up.
lint_c() {
  local sources
  select_files sources '\.c$'
  ((${#sources[@]} == 0)) || clang-tidy --quiet "${sources[@]}" --
}

lint_python() {
  local all typed status=0
  select_files all '\.py$'
  select_files typed '\.py$' "$test_files"
  ((${#all[@]})) || return 0
  flake8 --max-line-length 100 "${all[@]}" || status=1
  ((${#typed[@]} == 0)) || mypy --strict --cache-dir build/mypy "${typed[@]}" || status=1
  return $status
}

lint_javascript() {
  local all typed status=0 tools=build/javascript
  select_files all '\.m?js$'
  select_files typed '\.m?js$' "^tests/|$test_files"
  ((${#all[@]})) || return 0
  npm install --silent --prefix $tools eslint@9 @eslint/js@9 globals@15 typescript@5 || return 1
  cat >$tools/eslint.config.cjs <<'END'
const { browser, node } = require("globals");
module.exports = [
  require("@eslint/js").configs.recommended,
  { languageOptions: { globals: { ...browser, ...node } } },
];
END
  $tools/node_modules/.bin/eslint --config $tools/eslint.config.cjs "${all[@]}" || status=1
  ((${#typed[@]} == 0)) || $tools/node_modules/.bin/tsc --noEmit --strict --allowJs --checkJs \
    --target es2022 --module nodenext "${typed[@]}" || status=1
  return $status
}

test_files='(^|/)test_[^/]*$|_test\.[a-z]+$'
files=("$@")
((${#files[@]})) || mapfile -t files < <(new_files)
lint_cpp || failed=1
lint_c || failed=1
lint_python || failed=1
lint_javascript || failed=1
exit $failed
