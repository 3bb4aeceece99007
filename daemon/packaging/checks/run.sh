# shellcheck shell=bash
# `./dev image` and `./dev kubernetes`. Sourced by ./dev, whose functions install and build.

check_image() { die "the container image is not in this commit"; }

check_kubernetes() { die "the Helm chart is not in this commit"; }
