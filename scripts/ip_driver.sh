#!/bin/sh
# The address driver: ip_driver LOCK_FILE. It is part of flip's jar, and speaks the lines of docs/reference/driver.md.
self=$(readlink -f "$0") || exit
exec "${FLIP_HOME:-${self%/*/*}}/bin/flip" helper driver "$@"
