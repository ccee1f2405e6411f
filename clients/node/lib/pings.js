'use strict';

const { NEVER, elapsed } = require('./time');

const PING_PERIOD_MS = 250;

/** With so many pings unanswered, the agent counts as silent. */
const SILENT_PINGS = 8;

/** The pings of the longest ttl. The answer to an older one would be of no use. */
const MAX_UNANSWERED_PINGS = 480;

/** The pings of one socket. Times are in milliseconds. */
class Pings {
  /** The latest ping that has earned a permit. */
  permitted = { n: 0, sentAt: NEVER };

  /** Oldest first. */
  #unanswered = [];
  #lastNumber = 0;
  #periodFrom = NEVER;

  /** Records a ping that is about to be sent. Returns its number. */
  add(now) {
    this.#periodFrom = now;
    this.#unanswered.push({ n: ++this.#lastNumber, sentAt: now });
    if (this.#unanswered.length > MAX_UNANSWERED_PINGS) {
      this.#unanswered.shift();
    }
    return this.#lastNumber;
  }

  /** Makes the next ping due at once. Returns the number that it will have. */
  expedite() {
    this.#periodFrom = NEVER;
    return this.#lastNumber + 1;
  }

  /** Takes the answer to a ping. A refusal leaves an earlier permit valid. */
  answer(n, granted) {
    const ping = this.#unanswered.find((each) => each.n === n);
    if (!ping) {
      return;
    }
    this.#unanswered = this.#unanswered.filter((each) => each.n > n);
    if (granted) {
      this.permitted = ping;
    }
  }

  isAgentSilent() {
    return this.#unanswered.length >= SILENT_PINGS;
  }

  timeUntilNext(now) {
    return PING_PERIOD_MS - elapsed(this.#periodFrom, now);
  }
}

module.exports = { Pings };
