#!/usr/bin/env bash
# Runs every command of trifecta-cluster(7) as it stands there, in its order. The machines db1 to db5 are
# namespaces of this one: each has an /etc/trifecta and a /var/lib/trifecta of its own. What is no part of
# Trifecta (apt, ssh, systemctl, cron) is played here, and so are the disasters that the page is about.
# TRIFECTA_BIN is the folder of the built programs. Ends with 77 where namespaces are not allowed.
set -euo pipefail
cd "$(dirname "$0")/.."
page=$PWD/man/trifecta-cluster.7
bin=$(realpath "${TRIFECTA_BIN:-build/release/bin}")

if [[ ${1-} != inside ]]; then
  unshare -mnpf --mount-proc true 2>/dev/null || exit 77
  # With the first process of the namespace all others end, and what it has mounted goes.
  exec unshare -mnpf --mount-proc --kill-child bash "$0" inside
fi

mount --make-rprivate /
mount -t tmpfs machines /mnt
cp -a /etc /mnt/etc
mount --bind /mnt/etc /etc
mount -t tmpfs lib /var/lib
mount -t tmpfs backups /var/backups
ip link set lo up
mkdir -p /etc/trifecta /var/lib/trifecta /mnt/bin /mnt/home
for n in 1 2 3 4 5; do
  echo "127.0.0.$n db$n" >>/etc/hosts
  mkdir -p "/mnt/db$n/etc" "/mnt/db$n/lib"
done
grep -q '^trifecta:' /etc/group || echo 'trifecta:x:64999:' >>/etc/group
cd /mnt/home

# on MACHINE COMMAND...
cat >/mnt/bin/on <<'END'
#!/usr/bin/env bash
export MACHINE=$1
shift
exec unshare -m bash -c 'mount --bind "/mnt/$MACHINE/etc" /etc/trifecta
  mount --bind "/mnt/$MACHINE/lib" /var/lib/trifecta
  exec "$@"' on "$@"
END
cat >/mnt/bin/ssh <<'END'
#!/usr/bin/env bash
exec on "$@"
END
cat >/mnt/bin/apt <<'END'
#!/usr/bin/env bash
[[ $1 == install && $2 == ./trifecta_*_amd64.deb ]]
END
# The log of the machine: -u trifectad -g PATTERN.
cat >/mnt/bin/journalctl <<'END'
#!/usr/bin/env bash
[[ "$1 $2 $3" == '-u trifectad -g' ]] && { grep -e "$4" "/mnt/$MACHINE/log" || true; }
END
# The service of the machine: enable --now, disable --now, start, restart and reload, as trifectad.service has them.
cat >/mnt/bin/systemctl <<'END'
#!/usr/bin/env bash
set -e
[[ ${*: -1} == trifectad ]]
pid=$(cat "/mnt/$MACHINE/pid" 2>/dev/null || true)
case $1 in
  reload) exec kill -HUP "$pid" ;;
  restart | disable)
    kill "$pid" 2>/dev/null || [[ $1 == disable ]]
    while kill -0 "$pid" 2>/dev/null; do sleep 0.05; done
    [[ $1 == disable ]] && exit
    ;;
esac
before=$(cat "/mnt/$MACHINE/log" 2>/dev/null | wc -l)
TRIFECTAD_GOSSIP_INTERVAL=100ms setsid trifectad </dev/null >>"/mnt/$MACHINE/log" 2>&1 &
echo $! >"/mnt/$MACHINE/pid"
[[ $* == *--no-block* ]] && exit
# As it tells systemd: a node that was given up for lost is started, though /ready says 503.
until tail -n "+$((before + 1))" "/mnt/$MACHINE/log" | grep -q ' ready on '; do
  kill -0 $! || exit
  sleep 0.1
done
END
chmod +x /mnt/bin/*
export PATH=/mnt/bin:$bin:$PATH

# The page's configuration, for one machine. All of them are in one network here, so each listens at an address
# of its own.
configure() {
  sed -n '/^listen = /,/^\.Ed/{/^\.Ed/d;p}' "$page" |
    sed "s/0\.0\.0\.0/$1/;s/^advertise = .*/advertise = \"$1:8000\"/;s/rack1/rack${1#db}/" \
      >"/mnt/$1/etc/trifectad.toml"
}
# What the page adds to it for TLS.
add_tls() {
  sed -n '/^tls_cert_file = /,/^\.Ed/{/^\.Ed/d;p}' "$page" >>"/mnt/$1/etc/trifectad.toml"
}
# lose MACHINE...: ends when their processes have ended, so that none of them answers or writes any more.
lose() {
  local machine pid
  for machine in "$@"; do
    pid=$(cat "/mnt/$machine/pid")
    kill -9 "$pid" 2>/dev/null || true
    while kill -0 "$pid" 2>/dev/null; do sleep 0.05; done
  done
}
# Until the nodes that are left know that others are down.
wait_for_down() {
  until (($(trifecta cluster nodes | grep -c down) == $1)); do sleep 0.2; done
}
is_healthy() { until trifecta health -q; do sleep 0.2; done; }

# cron LINE: runs a line of the page's crontab as cron does on db1, with the variables above it alone. A % that
# has no backslash ends the command.
cron() {
  local command variables
  command=$(cut -d ' ' -f 6- <<<"$1" | sed -E 's/(^|[^\\])%.*/\1/;s/\\%/%/g')
  mapfile -t variables < <(sed -n '/^TRIFECTA_[A-Z_]*=/p' "$page")
  on db1 env -i "PATH=$PATH" "${variables[@]}" sh -c "$command"
}

# What happens before the command LINE, which the page is then about.
prepare() {
  case $section:$1 in
    'Three machines:db1# trifectad --check-config') for n in 1 2 3; do configure "db$n"; done ;;
    'Three machines:$ trifecta cluster-status')
      # The cluster may have been healthy before the last node asked to join.
      until (($(trifecta cluster nodes | grep -c ' up') == 3)); do sleep 0.2; done
      is_healthy
      ;;
    'Adding a machine:db4# trifectad --check-config') configure db4 ;;
    'A machine is lost:db3# '*)
      lose db3
      rm -r /mnt/db3/lib/*
      ;;
    *'cluster replace db3:8000')
      is_healthy
      lose db3
      wait_for_down 1
      configure db5
      cp /mnt/db1/etc/token /mnt/db5/etc/
      ;;
    *'cluster remove db2:8000')
      is_healthy
      lose db2
      wait_for_down 1
      ;;
    'A lost majority:db2# systemctl disable'*)
      # Three nodes again, each with a copy of every word.
      trifecta cluster decommission -q db5:8000
      rm -rf /mnt/db[23]/lib/*
      on db2 systemctl enable --now trifectad
      on db3 systemctl enable --now trifectad
      is_healthy
      trifecta load -q <(seq 1000)
      lose db2
      lose db3
      wait_for_down 2
      ;;
    'TLS:db1# openssl req'*'-keyout ca.key'*)
      # The rest before it has told its story; this one begins with three machines that serve. All of the old
      # ones end first: a new one that hears of their cluster would ask to join that.
      [[ $(trifecta --node db1 count) == 1002 ]]
      lose db{1,2,3,4,5}
      rm -rf /mnt/db[1-5]/lib/*
      for n in 1 2 3; do on "db$n" systemctl enable --now --no-block trifectad; done
      is_healthy
      trifecta add trial
      ;;
    'TLS:db1# trifectad --check-config') for n in 1 2 3; do add_tls "db$n"; done ;;
  esac
}

# The page's headings, commands and lines of a crontab, one a line; a command goes on in lines that begin with a
# blank.
commands() {
  awk '/^\.Ss|^db[1-5]# |^\$ |^[0-9]+ [0-9]+ \* / { if (text) print text; text = $0; next }
       /^ / && text !~ /^\.Ss/ { text = text "\001" $0; next }
       { if (text) print text; text = "" }' "$page"
}

section=
while IFS= read -r line; do
  line=${line//\\-/-}
  line=${line//\\e/\\}
  line=${line//$'\001'/$'\n'}
  case $line in
    .Ss*) section=${line#.Ss } ;;
    [0-9]*)
      echo "$line"
      cron "$line"
      ;;
    'db'[1-5]'# '*)
      prepare "$line"
      echo "$line"
      on "${line%%#*}" bash -c "${line#*# }"
      ;;
    '$ '*'cluster recover')
      prepare "$line"
      echo "$line"
      # It asks, and only at a terminal.
      script -qec "${line#\$ }" /dev/null <<<yes
      ;;
    '$ '*)
      prepare "$line"
      echo "$line"
      eval "${line#\$ }"
      ;;
  esac
done < <(commands)
[[ $(curl -s --cacert ca.crt -H "Authorization: Bearer $(cat token)" 'https://db2:8000/search?q=tri') == *trial* ]]
# Python 3.13 and other strict clients apply all of RFC 5280 to the CA and the node certificates.
for purpose in sslserver sslclient; do
  openssl verify -x509_strict -purpose "$purpose" -CAfile ca.crt db1.crt db2.crt db3.crt
done
