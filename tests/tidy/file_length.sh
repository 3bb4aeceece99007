#!/usr/bin/env bash
# A generous cap. Split a file by class when it gains a second job, not to meet this number.
set -euo pipefail
cd "$(dirname "$0")/../.."
lines_max=800
find storage net daemon cmd tests dev \( -name '*.h' -o -name '*.cc' -o -name '*.sh' -o -name dev \) \
  -type f -exec wc -l {} + |
  awk -v max="$lines_max" '$2 != "total" && $1 > max {
    print $2 " has " $1 " lines, of " max " at most"; found = 1 } END { exit found }'
