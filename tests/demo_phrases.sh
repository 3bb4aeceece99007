#!/usr/bin/env bash
# Prints the demo's data set as PHRASE<TAB>WEIGHT lines: every word and phrase of WordNet (Debian's
# wordnet-base), weighted by how often WordNet's own definitions and examples use it.
set -euo pipefail
wordnet=/usr/share/wordnet
if [[ ! -r $wordnet/data.noun ]]; then
  echo "cannot read $wordnet/data.noun; install the package wordnet-base" >&2
  exit 1
fi

# The format is described in wndb(5). The license lines begin with a space.
perl -ne '
  next if /^ /;
  my ($synset, $gloss) = split /\|/, $_, 2;
  my (undef, undef, undef, $count, @fields) = split " ", $synset;
  $uses{$fields[2 * $_] =~ s/\(\w+\)$//r =~ tr/_/ /r} += 0 for 0 .. hex($count) - 1;
  push @glosses, $gloss;
  END {
    $begins_phrase{s/ .*//r} = 1 for grep { / / } keys %uses;
    for (@glosses) {
      my @words = /[\w\x27-]+|\S/g;
      while (defined(my $phrase = shift @words)) {
        ++$uses{$phrase} if exists $uses{$phrase};
        next unless $begins_phrase{$phrase};
        for my $next (grep { defined } @words[0 .. 2]) {
          ++$uses{$phrase} if exists $uses{$phrase .= " $next"};
        }
      }
    }
    print "$_\t$uses{$_}\n" for sort keys %uses;
  }' "$wordnet"/data.{noun,verb,adj,adv}
