'use strict';

const fs = require('node:fs');
const net = require('node:net');

/** EX_TEMPFAIL, as for `flip elect`. */
const EXIT_LOCK_LOST = 75;

/** Clocks, timers, sockets and the process. Tests inject their own. Times are in milliseconds. */
module.exports = {
  env: process.env,
  now: () => ({ monotonic: performance.now(), wall: Date.now() }),
  connect: (path) => net.connect({ path }).setEncoding('utf8'),
  warn: (message) => console.error(`flip: ${message}`),

  /** Returns the pid and start time of this process. The agent tells it from a proxy by those. */
  identity() {
    try {
      const stat = fs.readFileSync('/proc/self/stat', 'latin1');
      return `${process.pid}:${stat.slice(stat.lastIndexOf(')') + 2).split(' ')[19]}`;
    } catch {
      return ''; // Without /proc, the lock of a killed leader is free after its ttl.
    }
  },

  /** Ends the process, because its work would go on without the lock. */
  fatal(message) {
    console.error(`flip: exiting: ${message}`);
    process.exit(EXIT_LOCK_LOST);
  },

  /** Runs a task after a delay. Returns a function that cancels it. */
  schedule(delay, task) {
    // After a pause, Node runs timers before it reads sockets. The task must see what has arrived.
    let immediate;
    const timer = setTimeout(() => (immediate = setImmediate(task)), Math.ceil(delay));
    return () => {
      clearTimeout(timer);
      clearImmediate(immediate);
    };
  },

  /** Makes the error an uncaught exception, without unwinding the caller. */
  rethrow(error) {
    process.nextTick(() => {
      throw error;
    });
  },
};
