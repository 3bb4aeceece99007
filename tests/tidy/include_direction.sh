#!/usr/bin/env bash
# Includes point down only. The table has a line for each folder with sources: the folders whose
# headers it may include beside its own. "storage" is what lies in storage/ itself, not below it.
set -euo pipefail
cd "$(dirname "$0")/../.."
protocols='daemon/topology daemon/replication daemon/catalog daemon/search daemon/repair daemon/update'
store='storage storage/base storage/match storage/query'
records='storage/base storage/json storage/record'
files='storage/format storage/import'
table="
storage/base:
storage/log: storage/base
storage/match: storage/base
storage/relevance: storage/base storage/match
storage/index: storage/base storage/match storage/relevance
storage/memtable: storage/base storage/match storage/index
storage/tablet: storage/base storage/match storage/index storage/memtable
storage/view: storage/index storage/base storage/memtable storage/tablet
storage/query: storage/base storage/match storage/relevance
storage/scan: storage/base storage/match storage/relevance storage/query storage/index storage/memtable storage/tablet storage/view
storage/collect: storage/base storage/match storage/relevance storage/query storage/scan storage/index storage/view
storage/search: storage/base storage/match storage/relevance storage/query storage/scan storage/collect storage/index storage/memtable storage/tablet storage/view
storage: storage/view storage/query storage/search storage/base storage/log storage/match storage/index storage/memtable storage/tablet
storage/check: storage storage/index storage/base storage/log storage/memtable storage/tablet
storage/json: storage/base
storage/record: storage/base storage/json
storage/format: storage/base storage/json
storage/import: storage/base storage/json storage/record storage/format
net/tls: storage/base
net: storage/base storage/json net/tls
net/api: $records net net/tls
net/http: storage/base storage/json net net/api net/tls
net/client: $records storage/format net net/api net/tls
net/peer: storage/base storage/json net net/tls net/http net/client
net/ring: storage/base net
net/membership: storage/base net net/ring
daemon/topology: storage/base net net/ring net/membership
daemon/replication: $store net $records net/api net/ring daemon/topology
daemon/catalog: $store net net/tls $records net/api net/ring daemon/topology daemon/replication
daemon/search: $store net net/ring daemon/topology daemon/replication
daemon/update: $store net $records net/api daemon/topology daemon/replication daemon/catalog
daemon/repair: $store storage/log net net/ring daemon/topology daemon/replication daemon/catalog daemon/search
daemon/upgrade: storage storage/base storage/log storage/tablet net net/ring
daemon/config: storage/base net net/api net/tls net/ring
daemon/collections: $store storage/collect net $records net/api net/ring $protocols
daemon/coordinator: $store storage/collect net $records net/api net/ring net/peer $protocols daemon/collections
daemon/admin: $store net net/ring net/membership net/peer daemon/config daemon/collections daemon/coordinator $protocols
daemon/cluster: $store net net/api net/tls net/ring net/membership net/peer daemon/config daemon/collections daemon/coordinator daemon/admin $protocols
daemon/api: $store net $records $files net/api net/http net/ring net/tls daemon/catalog daemon/collections daemon/coordinator daemon/admin daemon/cluster daemon/api/search daemon/api/visitors
daemon/api/bulk: $store $records $files net net/api net/http daemon/collections daemon/coordinator daemon/admin daemon/api
daemon/api/search: $store $records net net/api net/http daemon/catalog daemon/collections daemon/coordinator daemon/api daemon/api/visitors
daemon/api/visitors: $store storage/json net net/api net/http daemon/collections daemon/coordinator daemon/api daemon/api/search
daemon/console: storage/base daemon/admin daemon/api
daemon/algolia: $store net net/tls net/http $records storage/format net/api daemon/catalog daemon/admin daemon/collections daemon/coordinator daemon/api daemon/api/bulk daemon/api/search daemon/api/visitors
daemon: $store storage/check net net/tls net/http net/client net/peer daemon/config daemon/collections daemon/coordinator daemon/admin daemon/cluster daemon/api daemon/api/visitors daemon/algolia daemon/upgrade
cmd/cli: storage/base storage/json net net/api net/tls net/client
cmd/load: storage/base net $records $files net/api net/client cmd/cli
cmd/backup: $records $files net net/api net/client cmd/cli cmd/load
cmd: storage/base storage/query storage/check net $records $files net/api net/client cmd/cli cmd/backup cmd/load daemon/upgrade
"

# "FILE FOLDER INCLUDED-FOLDER" of each include of ours, held against the table.
grep -rE --include='*.h' --include='*.cc' '^#include "[a-z]+/' storage net daemon cmd |
  sed -E 's|^((.*)/[^/]+):#include "(.*)/[^/]+"|\1 \2 \3|' |
  awk -v table="$table" '
    BEGIN {
      lines = split(table, line, "\n")
      for (i = 1; i <= lines; ++i) {
        count = split(line[i], word, "[: ]+")
        folders[word[1]] = 1
        for (j = 2; j <= count; ++j) allowed[word[1], word[j]] = 1
      }
    }
    !($2 in folders) { print $2 " has no line in the table of this script"; found = 1 }
    $2 != $3 && !(($2, $3) in allowed) { print $1 " must not include anything of " $3; found = 1 }
    END { exit found }'
