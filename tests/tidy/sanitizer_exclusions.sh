#!/usr/bin/env bash
# Each line of sanitizer_exclusions.txt has a known rule, and names files or a test case that exist.
set -euo pipefail
cd "$(dirname "$0")/.."
found=0
while read -r rule what; do
  case "$rule $what" in
    'both "'*) grep -rqF --include='*_test.cc' -- "$what" . && continue ;;
    'both '* | 'serial '* | 'untagged '*) compgen -G "$what" >/dev/null && continue ;;
  esac
  echo "tests/sanitizer_exclusions.txt: this line excludes nothing: $rule $what"
  found=1
done < <(grep -vE '^(#|$)' sanitizer_exclusions.txt)
exit $found
