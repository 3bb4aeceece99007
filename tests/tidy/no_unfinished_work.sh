#!/usr/bin/env bash
# What is in the tree is finished; what is not done yet is said in the documents, not in the code.
set -euo pipefail
cd "$(dirname "$0")/../.."
marks='TO''DO|FIX''ME|X''XX|HA''CK'
lines=$(grep -rnwE --exclude-dir=build --exclude-dir=.git "$marks" storage net daemon cmd tests man docs \
  dev CMakeLists.txt ./*.md || true)
[[ -z $lines ]] && exit 0
echo "$lines"
exit 1
