#!/usr/bin/env bash
# Prints the demo's data set, Debian's packages, as NDJSON items. The id is the package's name, the
# text is its name and description, and the weight is the number of packages that depend on, recommend
# or suggest it. Without apt's package lists it prints the installed packages, and on a system other
# than Debian a small sample.
set -euo pipefail

sample() {
  printf 'Package: %s\nSection: %s\nDescription: %s\nDepends: %s\n\n' \
    bash shells 'GNU Bourne Again SHell' libc6 \
    dash shells 'POSIX-compliant shell' libc6 \
    gcc devel 'GNU C compiler' libzstd1 \
    g++ devel 'GNU C++ compiler' gcc \
    git vcs 'fast, scalable, distributed revision control system' 'libc6, zlib1g' \
    gzip utils 'GNU compression utilities' libc6 \
    libc6 libs 'GNU C Library: Shared libraries' '' \
    libzstd1 libs 'fast lossless compression algorithm' libc6 \
    zlib1g libs 'compression library - runtime' libc6
}

packages() {
  # shellcheck disable=SC2016 # a placeholder of apt
  if apt-get indextargets --format '$(FILENAME)' 'Identifier: Packages' 2>/dev/null | grep . >/dev/null; then
    apt-cache dumpavail
  elif [[ -n $(dpkg-query --show 2>/dev/null) ]]; then
    echo "apt has no package lists, so only installed packages are used; run 'apt-get update' for all" >&2
    dpkg-query --status
  else
    echo "this system has no Debian packages, so a small sample is used" >&2
    sample
  fi
}

# The input is in the format of deb-control(5).
packages | perl -00 -ne '
  sub quoted { "\"" . $_[0] =~ s/[\x00-\x1f\x7f]/ /gr =~ s/["\\]/\\$&/gr . "\"" }
  my %field = /^([\w-]+): *(.*)$/mg;
  my $name = $field{Package};
  my $description = $field{Description} // $field{"Description-en"};
  next if !$name || !$description || $text{$name};
  $text{$name} = "$name - $description";
  $section{$name} = $field{Section} =~ s|.*/||r || "misc";
  my %needed = map { $_ => 1 } map { /(?:^|[,|]) *([\w.+-]+)/g } @field{qw(Pre-Depends Depends Recommends Suggests)};
  ++$weight{$_} for keys %needed;
  END {
    printf qq({"id":%s,"text":%s,"weight":%d,"tags":[%s]}\n),
      quoted($_), quoted($text{$_}), $weight{$_}, quoted("section=$section{$_}") for sort keys %text;
  }'
