#!/bin/sh
# The driver of jobs: jobs.sh LOCK_FILE. It runs whatever it is told, so no configuration can name it.
exec "${0%/*}/../../bin/flip" helper jobs "$@"
