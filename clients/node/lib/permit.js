'use strict';

const PERMIT_MS = 1000;
const PING_PERIOD_MS = 250;

/** A longer gap between two pings means that this process was paused, or its event loop blocked. */
const PAUSE_MS = 2 * PING_PERIOD_MS;

/** Time in which the agent may answer the first ping after a pause. */
const GRACE_MS = 250;

const MAX_UNANSWERED_PINGS = 8;
const NEVER = { monotonic: -Infinity, wall: -Infinity };

/** The pings of one connection, and the permit that they have earned. Times are in milliseconds. */
class Permit {
  /** The latest pings without an answer, oldest first. */
  #pings = [];
  #lastPing = { n: 0, sentAt: NEVER };
  #validFrom = NEVER;
  #graceFrom = NEVER;

  /** Each permit earns one grace period. Else a series of pauses could hide a loss for ever. */
  #mayUseGrace = false;

  /** Records a ping that is about to be sent. Returns its number. */
  ping(now) {
    if (this.#mayUseGrace && elapsed(this.#lastPing.sentAt, now) > PAUSE_MS) {
      this.#mayUseGrace = false;
      this.#graceFrom = now;
    }
    this.#lastPing = { n: this.#lastPing.n + 1, sentAt: now };
    this.#pings = [...this.#pings, this.#lastPing].slice(-MAX_UNANSWERED_PINGS);
    return this.#lastPing.n;
  }

  /** Takes the answer to a ping. A refusal leaves an earlier permit valid. */
  answer(n, granted) {
    const ping = this.#pings.find((each) => each.n === n);
    if (!ping) {
      return;
    }
    this.#pings = this.#pings.filter((each) => each.n > n);
    this.#mayUseGrace = granted;
    if (granted) {
      // E1: counted from the ping, because the answer may have lain in a buffer.
      this.#validFrom = ping.sentAt;
    }
  }

  isValid(now) {
    return elapsed(this.#validFrom, now) < PERMIT_MS;
  }

  isAgentSilent() {
    return this.#pings.length === MAX_UNANSWERED_PINGS;
  }

  timeUntilPing(now) {
    return PING_PERIOD_MS - elapsed(this.#lastPing.sentAt, now);
  }

  /** Time until a leader must give up. */
  timeUntilLoss(now) {
    return Math.max(
      PERMIT_MS - elapsed(this.#validFrom, now),
      GRACE_MS - elapsed(this.#graceFrom, now),
    );
  }
}

/** The monotonic clock stands still while the host is suspended. The wall clock may be set back. */
function elapsed(from, now) {
  return Math.max(now.monotonic - from.monotonic, now.wall - from.wall);
}

module.exports = { Permit };
