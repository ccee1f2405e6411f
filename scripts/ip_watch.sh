#!/bin/sh
# The address watch: ip_watch. It is part of flip's jar, and speaks the lines of docs/reference/watch.md.
self=$(readlink -f "$0") || exit
exec "${FLIP_HOME:-${self%/*/*}}/bin/flip" helper watch "$@"
