'use strict';

/** A reading of both clocks that is older than any other. */
const NEVER = { monotonic: -Infinity, wall: -Infinity };

/** The monotonic clock stands still while the host is suspended. The wall clock may be set back. */
function elapsed(from, now) {
  return Math.max(now.monotonic - from.monotonic, now.wall - from.wall);
}

module.exports = { NEVER, elapsed };
