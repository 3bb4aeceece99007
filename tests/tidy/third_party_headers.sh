#!/usr/bin/env bash
# Each heavy third-party header has its one place, and never stands in a header of ours: what it
# costs to compile, and what its macros change, stays there.
set -euo pipefail
cd "$(dirname "$0")/../.."
found=0

# HEADER (a pattern) may be included by the files that match HOME alone.
only_in() {
  local header=$1 home=$2 files
  files=$(grep -rlE --include='*.h' --include='*.cc' "^ *#include <($header)" storage net daemon cmd |
    grep -vxE "$home" || true)
  [[ -z $files ]] && return
  echo "<$header> belongs into $home, but is included by:"
  echo "$files"
  found=1
}

only_in 'boost/' '(storage/base/mapped_file|net/http_reply_parser)\.cc'
only_in 'openssl/' 'net/tls/[a-z_]+\.cc'
only_in 'httplib' 'net/http/peer_server\.cc'
only_in 'simdjson' 'storage/json/json_document\.h'
only_in 'CLI/' '(cmd/cli|daemon/config)/options\.cc'
only_in 'toml' '(cmd/cli|daemon/config)/[a-z_]+_file\.cc'
only_in 'prometheus/' 'daemon/api/metrics\.cc'
only_in 'archive' 'storage/format/libarchive\.h'
only_in 'csv' 'storage/format/csv_reader\.cc'
only_in 'gumbo' 'storage/record/markup\.cc'
only_in 'expat' 'storage/format/xml_parser\.cc'
only_in 'uchardet' 'storage/format/encoding\.cc'
only_in 'isa-l' 'storage/base/crc32c\.cc'
only_in 'systemd/' 'daemon/notify\.cc'
only_in 'zlib' 'storage/format/inflater\.cc'
only_in 'zstd' '(storage/tablet/value_(en|de)coder|storage/format/zstd_decompressor|net/ring/difference|cmd/backup/backup_writer)\.cc'
only_in 'catch2/' 'none'

# One place is one file.
for header in httplib simdjson toml prometheus/ boost/; do
  for folder in storage net daemon cmd; do
    files=$(grep -rlE --include='*.cc' --include='*.h' "^ *#include <$header" "$folder" || true)
    (($(wc -w <<<"$files") <= 1)) && continue
    echo "<$header> is included by more than one file of $folder:"
    echo "$files"
    found=1
  done
done
exit $found
