#!/usr/bin/env bash
# Usage: manual_test.sh [PAGE[=CHECK]...]
# Runs the examples in the user manual. Each page gets one shell, an empty directory and its own
# network and PID namespaces, so that its ports are free and its nodes cannot outlive it.
#
#   ```sh       every command must succeed
#   ```console  each "$ " line must succeed and print exactly the lines below it to standard output
#
# A link whose text begins with "Start a node" stands for the examples of the section that it names.
#
# CHECK is a program that runs after the page's examples, in its directory and with its nodes.
# The variable PAGE has the page's path.
# In a man page, the EXAMPLES section is read like a console block. TRIFECTA_BIN is the directory of
# the programs. Exits with 77 if namespaces are not available.
set -euo pipefail
self=$(realpath "$0")
root=${self%/tests/*}
cd "$root"
TRIFECTA_BIN=$(realpath "${TRIFECTA_BIN:-build/release/bin}")
export TRIFECTA_BIN

fail() {
  echo "FAILED: $page: $*" >&2
  exit 1
}

if [[ ${1-} != --inside ]]; then
  page=docs/operate/operations.md
  while read -r section; do
    grep -qixE "\.S[hs] $section" man/trifecta-cluster.7 ||
      fail "trifecta-cluster(7) has no section '$section'"
  done < <(sed -n 's/.*| "\(.*\)" |$/\1/p' "$page")

  isolate=(unshare --net --pid --fork --kill-child)
  ((EUID == 0)) || isolate+=(--map-root-user)
  "${isolate[@]}" true 2>/dev/null || exit 77
  (($#)) || set -- README.md man/trifecta.7 \
    docs/getting-started.md docs/data/{collections,expiry,items,paths,records,tables,upkeep,words}.md docs/search/*.md \
    docs/web/{algolia,from-algolia,search-keys}.md docs/operate/{backups,search-nodes}.md \
    docs/recipes/{documentation-search,shop-results}.md \
    tests/recipes/another-region.md=tests/recipes/test_another_region.py \
    docs/recipes/city-picker.md=tests/recipes/test_city_picker.py \
    docs/recipes/product-search.md=tests/recipes/test_product_search.py \
    docs/recipes/trending-queries.md=tests/recipes/test_trending_queries.py \
    docs/recipes/mentions.md=tests/recipes/test_mentions.py \
    docs/recipes/url-shortener.md=tests/recipes/test_url_shortener.py
  scratch=$(mktemp -d)
  trap 'rm -rf "$scratch"' EXIT
  for page; do
    echo "== $page"
    TMPDIR=$(mktemp -d -p "$scratch") "${isolate[@]}" bash "$self" --inside "$page"
  done
  exit
fi

IFS='=' read -r page check <<<"$2"
bin=$TRIFECTA_BIN
unset "${!TRIFECTA_@}" "${!TRIFECTAD_@}"
export TRIFECTA_CONFIG=/dev/null TRIFECTAD_CONFIG=/dev/null PYTHONDONTWRITEBYTECODE=1
ip link set lo up
mkdir "$TMPDIR/clone"
cd "$TMPDIR/clone"

# The programs are already built, and the demo and the test suite are run separately. So `./dev build`
# only links the programs, and any other command only has to exist.
cat >dev <<END
#!/usr/bin/env bash
${root@Q}/dev help | grep "^  \$1 " >/dev/null || exit
[[ \$1 != build ]] || { mkdir -p build/release && ln -s ${bin@Q} build/release/bin; }
END
chmod +x dev
ln -s "$root/tests" tests
# A page that has the reader build the programs must also put them on the PATH.
grep -q '^\./dev build' "$root/$page" || PATH=$bin:$PATH

# Prints the section of file $1 that has the anchor $2.
section_of() {
  awk -v anchor="$2" '/^#+ / { name = tolower($0); sub(/^#+ /, "", name); gsub(/ /, "-", name)
    inside = name == anchor } inside' "$1"
}

as_markdown() {
  local line set_up='\[Start a node[^]]*\]\(([^)#]+)#([^)]+)\)'
  if [[ $page == *.md ]]; then
    while IFS= read -r line; do
      printf '%s\n' "$line"
      [[ ! $line =~ $set_up ]] || section_of "$root/$(dirname "$page")/${BASH_REMATCH[1]}" "${BASH_REMATCH[2]}"
    done <"$root/$page"
  else
    # shellcheck disable=SC2016 # Markdown fences, not commands
    sed -n '/^\.Sh EXAMPLES/,$ { s/^\.Bd.*/```console/; s/^\.Ed/```/; s/\\-/-/g; p; }' "$root/$page"
  fi
}

# Runs the pending command of a console block, if any, and compares its output.
run_pending() {
  [[ -n $command ]] || return 0
  echo "\$ $command"
  eval "$command" >"$TMPDIR/actual" || fail "exit status $?"
  diff -u --label expected --label actual <(printf %s "${expected:-$'\n'}") \
    <(printf '%s\n' "$(<"$TMPDIR/actual")") || fail "unexpected output"
  command='' expected=''
}

trap 'fail "exit status $? from: $BASH_COMMAND"' ERR
mapfile -t lines < <(as_markdown)
fence='' block='' command='' expected='' blocks=0
for line in "${lines[@]}"; do
  case $fence:$line in
    :'```'*) fence=${line#'```'} fence=${fence:-text} ;;
    sh:'```')
      printf %s "$block"
      eval "$block"
      fence='' block='' blocks=$((blocks + 1))
      ;;
    console:'```')
      run_pending
      fence='' blocks=$((blocks + 1))
      ;;
    *:'```') fence='' ;;
    sh:*) block+=$line$'\n' ;;
    console:'$ '*)
      run_pending
      command=${line#'$ '}
      ;;
    console:*) expected+=$line$'\n' ;;
  esac
done </dev/null
((blocks > 0)) || fail "no examples found"
[[ $page != *.md ]] || grep -qxE '`{3}(sh|console)' "$root/$page" || fail "no examples but the set-up"
[[ -z $check ]] || PAGE=$page "$root/$check"
