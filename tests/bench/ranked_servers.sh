#!/usr/bin/env bash
# Completion best first from two servers, to compare with bench_ranked: PostgreSQL, and Redis with a sorted
# set of the best ten for each prefix of up to 16 bytes. Needs postgresql, redis-server and some 4 GB of
# memory; takes about five minutes. Both are measured inside, without the way to a client and back.
set -euo pipefail
export LC_ALL=C
cd "$(dirname "$0")"
phrases=$(./datasets.sh phrases)
folder=$(mktemp -d)
chmod 755 "$folder"
trap finish EXIT

finish() {
  redis-cli -s "$folder/redis" shutdown nosave >/dev/null 2>&1 || true
  postgres pg_ctl -w -D "$folder/pg/data" -m fast stop >/dev/null 2>&1 || true
  rm -rf "$folder"
}

# Runs a program of PostgreSQL, which refuses to run as root.
postgres() {
  local program
  program=$(printf '%s\n' /usr/lib/postgresql/*/bin/"$1" | tail -n 1)
  shift
  local as=()
  ((EUID)) || as=(runuser -u postgres --)
  (cd "$folder" && "${as[@]}" "$program" "$@")
}

# 1,000 beginnings of each length, of phrases drawn by their counts: "length TAB typed".
perl -F'\t' -lane '
  push @phrases, $F[0]; push @sums, $sum += $F[1];
  END {
    srand(1);
    for my $length (1, 2, 3, 4, 6, 8, 12, 16) {
      for (my $drawn = 0; $drawn < 1000;) {
        my ($at, $low, $high) = (rand $sum, 0, $#sums);
        while ($low < $high) {
          my $middle = int(($low + $high) / 2);
          if ($sums[$middle] > $at) { $high = $middle } else { $low = $middle + 1 }
        }
        my $typed = substr($phrases[$low], 0, $length);
        next if length($typed) < $length || $typed =~ /[^ -~]|["\\%_]/;
        print "$length\t$typed";
        ++$drawn;
      }
    }
  }' "$phrases" >"$folder/typed"

redis-server --version
redis-server --port 0 --unixsocket "$folder/redis" --save '' --dir "$folder" --daemonize yes >/dev/null
until redis-cli -s "$folder/redis" ping >/dev/null 2>&1; do :; done
sort -t $'\t' -k2,2nr -S 1G -T "$folder" "$phrases" | perl -F'\t' -lane '
  ($word = $F[0]) =~ s/(["\\])/\\$1/g;
  for (1 .. 16) {
    last if $_ > length $F[0];
    my $prefix = substr($F[0], 0, $_);
    next if ++$seen{$prefix} > 10;
    $prefix =~ s/(["\\])/\\$1/g;
    print "ZADD \"$prefix\" $F[1] \"$word\"\r";
  }' | redis-cli -s "$folder/redis" --pipe | tail -n 1
redis-cli -s "$folder/redis" info memory | sed -n 's/^used_memory:/bytes in memory: /p'
for length in 1 2 3 4 6 8 12 16; do
  redis-cli -s "$folder/redis" config resetstat >/dev/null
  awk -F '\t' -v length_="$length" '$1 == length_ { print "ZREVRANGE \"" $2 "\" 0 9" }' "$folder/typed" |
    redis-cli -s "$folder/redis" >/dev/null
  echo "$length typed: $(redis-cli -s "$folder/redis" info commandstats |
    sed -n 's/.*zrevrange.*usec_per_call=\([0-9.]*\).*/\1/p') us"
done
redis-cli -s "$folder/redis" shutdown nosave

install -d "$folder/pg"
((EUID)) || chown postgres "$folder/pg"
postgres initdb -D "$folder/pg/data" -E UTF8 --locale=C.UTF-8 >/dev/null 2>&1
settings='-c shared_buffers=2GB -c maintenance_work_mem=1GB -c work_mem=64MB -c jit=off'
postgres pg_ctl -w -D "$folder/pg/data" -l "$folder/pg/log" \
  -o "-c listen_addresses='' -k $folder/pg $settings" start >/dev/null
sed 's/\\/\\\\/g' "$phrases" >"$folder/phrases"
postgres psql -h "$folder/pg" -d postgres -qAt -F ' ' \
  -v phrases="$folder/phrases" -v typed="$folder/typed" <ranked_servers.sql
