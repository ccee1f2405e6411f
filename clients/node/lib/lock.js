'use strict';

const { NEVER, elapsed } = require('./time');

/** A granted lock and its permit. Both outlast a socket. Times are in milliseconds. */
class Lock {
  token;
  #ttl;
  #permitFrom = NEVER;

  /** Number of the first ping on this socket whose permit counts. */
  #firstPing = 0;

  constructor(token, ttl) {
    this.token = token;
    this.#ttl = ttl;
  }

  /** Takes the permit that a ping has earned. */
  renew({ n, sentAt }) {
    if (n >= this.#firstPing) {
      // E1: counted from the ping, because the answer may have lain in a buffer.
      this.#permitFrom = sentAt;
    }
  }

  /** Ignores all permits until the lock is resumed. */
  disconnected() {
    this.#firstPing = Infinity;
  }

  /** Takes the `selected` of a new socket. Returns false if that proves nothing. */
  resume(token, nextPing, now) {
    // E1: after a restart of all agents, only the old permit shows that nobody has led meanwhile.
    if (token !== this.token || this.timeUntilEnd(now) <= 0) {
      return false;
    }
    this.#firstPing = nextPing;
    return true;
  }

  /** Time until the work must begin to stop. The last third of a permit is for stopping. */
  timeUntilStop(now) {
    return this.timeUntilEnd(now) - this.#ttl / 3;
  }

  /** Time until the work must have ended. */
  timeUntilEnd(now) {
    return this.#ttl - elapsed(this.#permitFrom, now);
  }
}

module.exports = { Lock };
