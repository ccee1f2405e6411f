'use strict';

const { Pings } = require('./pings');

const RECONNECT_DELAY_MS = 250;

/** A leader has only the rest of its permit to resume its lock. */
const RESUME_DELAY_MS = 50;
const LIMIT_RETRY_DELAY_MS = 1000;
const CLOSE_TIMEOUT_MS = 1000;

/** Far above the longest event. Only a socket that is not an agent's sends more. */
const MAX_LINE_LENGTH = 65536;

/**
 * The connection of one controller to the agent (docs/reference/elections.md).
 *
 * It is open, or tries to be, while it has participants. Without them it holds no socket or timer.
 * A call to a participant may run the program's listeners, which may add and remove participants.
 * So each method changes its own state first.
 */
class Connection {
  #path;
  #runtime;

  /** By ref, in the order in which they have joined. */
  #participants = new Map();
  #lastRef = 0;

  /** For each participant that the agent had no room for, a function that cancels the retry. */
  #retries = new Map();
  #socket = null;
  #pings = new Pings();

  /** While there is no socket: when to connect, on the monotonic clock. */
  #connectAt = -Infinity;
  #cancelTick = () => {};

  /** The last reason for waiting that went to stderr. */
  #warnedReason = null;

  constructor(path, runtime) {
    this.#path = path;
    this.#runtime = runtime;
  }

  add(participant) {
    this.#enter(participant);
    if (this.#participants.size === 1) {
      // The connect waits for the next tick, so that a listener that restarts its candidate cannot reconnect within a disconnect.
      this.#connectAt = -Infinity;
      this.#scheduleTick();
    }
  }

  remove(participant) {
    this.#leave(participant);
    if (this.#participants.size > 0) {
      return;
    }
    const socket = this.#detach();
    if (socket) {
      // The agent should read the `leave`, but a hung agent must not keep the process alive.
      const cancel = this.#runtime.schedule(CLOSE_TIMEOUT_MS, () => socket.destroy());
      socket.once('close', cancel).end();
    }
  }

  /** Frees the participant's lock, and enters it as a new candidate. */
  rejoin(participant) {
    this.#leave(participant);
    this.#enter(participant);
  }

  #connect() {
    const socket = this.#runtime.connect(this.#path);
    const isCurrent = () => socket === this.#socket;
    let rest = '';
    this.#socket = socket;
    socket.on('error', (error) => isCurrent() && this.#failed(error));
    socket.on('end', () => isCurrent() && this.#closed());
    socket.on('data', (text) => {
      const lines = (rest + text).split('\n');
      rest = lines.pop();
      lines.forEach((line) => isCurrent() && this.#receive(line));
      if (isCurrent() && rest.length > MAX_LINE_LENGTH) {
        this.#wrongSocket();
      }
      if (isCurrent()) {
        this.#tick();
      }
    });
    this.#participants.forEach((each) => this.#send(each.request()));
  }

  #enter(participant) {
    participant.ref = ++this.#lastRef;
    this.#participants.set(participant.ref, participant);
    this.#send(participant.request());
  }

  #leave(participant) {
    this.#participants.delete(participant.ref);
    this.#cancelRetry(participant);
    this.#send({ op: 'leave', ref: participant.ref });
  }

  /** Does all that is due: connects, pings, and deposes leaders without a fresh permit. */
  #tick() {
    const now = this.#runtime.now();
    if (!this.#socket && now.monotonic >= this.#connectAt) {
      this.#connect();
    }
    if (this.#socket && this.#pings.timeUntilNext(now) <= 0) {
      const n = this.#pings.add(now);
      // Pings for a hung agent must not pile up in memory.
      if (this.#socket.connecting || !this.#socket.writableNeedDrain) {
        this.#send({ op: 'ping', n });
      }
    }
    for (const participant of this.#all()) {
      if (participant.isExpired()) {
        this.#lose(participant, 'no_permit', 'the agent has not renewed the permit in time');
      }
    }
    if (this.#pings.isAgentSilent()) {
      this.#wait(this.#all(), 'no_answer', `the agent at ${this.#path} does not answer`);
    }
    this.#scheduleTick();
  }

  #scheduleTick() {
    this.#cancelTick();
    if (this.#participants.size === 0) {
      return;
    }
    const now = this.#runtime.now();
    const delay = Math.min(
      this.#socket ? this.#pings.timeUntilNext(now) : this.#connectAt - now.monotonic,
      ...this.#all().map((each) => each.timeUntilExpiry(now)),
    );
    this.#cancelTick = this.#runtime.schedule(Math.max(0, delay), () => this.#tick());
  }

  #receive(line) {
    const event = parseEvent(line);
    const participant = this.#participants.get(event?.ref);
    switch (event?.event) {
      case 'changed':
        this.#cancelRetry(participant);
        participant?.changed(event.leader);
        break;
      case 'selected':
        if (participant) {
          this.#selected(participant, event.token);
        }
        break;
      case 'resign':
        if (participant) {
          participant.resign(event.message);
          this.#wait([participant], 'resigned', event.message);
        }
        break;
      case 'permit':
        this.#permitted(event.n);
        break;
      case 'wait':
        this.#pings.answer(event.n, false);
        this.#wait(this.#admitted(), event.reason, event.message);
        break;
      case 'error':
        this.#refused(participant, event);
        break;
      case undefined:
        this.#wrongSocket();
        break;
    }
  }

  #selected(participant, token) {
    const nextPing = this.#pings.expedite();
    if (!participant.hasLock()) {
      participant.selected(token, this.#pings.permitted);
    } else if (!participant.resumed(token, nextPing)) {
      this.#lose(participant, 'lost', 'the agent has not confirmed the lock in time');
    }
  }

  #permitted(n) {
    this.#pings.answer(n, true);
    if (this.#retries.size === 0) {
      this.#warnedReason = null;
    }
    const ping = this.#pings.permitted;
    this.#admitted().forEach((each) => each.permitted(ping));
  }

  #refused(participant, { code, message, max_ttl: maxTtl }) {
    if (code === 'closed') {
      this.#disconnect('closed', message);
    } else if (participant && code === 'limit') {
      const cancel = this.#runtime.schedule(LIMIT_RETRY_DELAY_MS, () => {
        this.#participants.delete(participant.ref);
        this.#enter(participant);
      });
      this.#retries.set(participant, cancel);
      this.#wait([participant], 'limit', message);
    } else if (participant?.hasLock()) {
      // Whatever the code, the lock is not resumed. A lasting refusal comes again for the new join.
      this.#lose(participant, 'lost', message);
    } else if (participant?.lowerTtl(maxTtl)) {
      this.#participants.delete(participant.ref);
      this.#enter(participant);
    } else {
      participant?.refused(code, message);
    }
  }

  #lose(participant, reason, message) {
    participant.lose(message);
    this.#wait([participant], reason, message);
  }

  #failed({ code }) {
    if (code === 'EACCES' || code === 'EPERM') {
      this.#disconnect(
        'no_permission',
        `no permission to use ${this.#path}: run this program as a member of the group flip-elect`,
      );
    } else if (code === 'EPIPE' || code === 'ECONNRESET') {
      this.#closed();
    } else {
      this.#disconnect(
        'no_agent',
        `no agent at ${this.#path} (${code}): start one, or set FLIP_ELECT_SOCKET`,
      );
    }
  }

  #closed() {
    this.#disconnect('closed', `the agent at ${this.#path} has closed the connection`);
  }

  #wrongSocket() {
    this.#disconnect('no_agent', `${this.#path} is not the election socket of an agent`);
  }

  /** Connects again later. Leaders go on with their permits, and then resume their locks. */
  #disconnect(reason, message) {
    this.#detach().destroy();
    this.#all().forEach((each) => each.disconnected());
    const delay = this.#all().some((each) => each.hasLock()) ? RESUME_DELAY_MS : RECONNECT_DELAY_MS;
    this.#connectAt = this.#runtime.now().monotonic + delay;
    this.#scheduleTick();
    this.#wait(this.#all(), reason, message);
  }

  /** Forgets the socket with its pings and timers. Returns the socket, or null. */
  #detach() {
    const socket = this.#socket;
    this.#socket = null;
    this.#pings = new Pings();
    this.#cancelTick();
    this.#all().forEach((each) => this.#cancelRetry(each));
    return socket;
  }

  #wait(participants, reason, message) {
    const unheard = participants.filter((each) => !each.waits(reason, message));
    if (unheard.length > 0 && reason !== this.#warnedReason) {
      this.#warnedReason = reason;
      this.#runtime.warn(`waiting: ${message}`);
    }
  }

  #cancelRetry(participant) {
    this.#retries.get(participant)?.();
    this.#retries.delete(participant);
  }

  #all() {
    return [...this.#participants.values()];
  }

  #admitted() {
    return this.#all().filter((each) => !this.#retries.has(each));
  }

  #send(request) {
    this.#socket?.write(`${JSON.stringify(request)}\n`);
  }
}

/** Returns null for a line that is not JSON. */
function parseEvent(line) {
  try {
    return JSON.parse(line);
  } catch {
    return null;
  }
}

module.exports = { Connection };
