'use strict';

const { Permit } = require('./permit');

const RECONNECT_DELAY_MS = 250;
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
  #permit = new Permit();
  #cancelTimer = () => {};

  /** The last reason for waiting that went to stderr. */
  #warnedReason = null;

  constructor(path, runtime) {
    this.#path = path;
    this.#runtime = runtime;
  }

  add(participant) {
    this.#enter(participant);
    if (this.#participants.size === 1) {
      // Later, so that a listener that restarts its candidate cannot reconnect within a disconnect.
      this.#setTimer(0, () => this.#connect());
    }
  }

  remove(participant) {
    this.#participants.delete(participant.ref);
    this.#cancelRetry(participant);
    this.#send({ op: 'leave', ref: participant.ref });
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

  hasPermit() {
    return this.#permit.isValid(this.#runtime.now());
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
    });
    this.#participants.forEach(({ request }, ref) => this.#send({ ...request, ref }));
    this.#tick();
  }

  #enter(participant) {
    participant.ref = ++this.#lastRef;
    this.#participants.set(participant.ref, participant);
    this.#send({ ...participant.request, ref: participant.ref });
  }

  #tick() {
    const now = this.#runtime.now();
    if (this.#permit.timeUntilPing(now) <= 0) {
      const n = this.#permit.ping(now);
      // Pings for a hung agent must not pile up in memory.
      if (this.#socket.connecting || !this.#socket.writableNeedDrain) {
        this.#send({ op: 'ping', n });
      }
    }
    if (this.#permit.timeUntilLoss(now) <= 0 && this.#all().some((each) => each.isWorking())) {
      this.#disconnect('no_permit', 'the agent has not renewed the permit in time');
      return;
    }
    this.#scheduleTick(now);
    if (this.#permit.isAgentSilent()) {
      this.#wait(this.#all(), 'no_answer', `the agent at ${this.#path} does not answer`);
    }
  }

  #scheduleTick(now) {
    const untilPing = Math.max(0, this.#permit.timeUntilPing(now));
    const untilLoss = this.#permit.timeUntilLoss(now);
    this.#setTimer(untilLoss > 0 ? Math.min(untilPing, untilLoss) : untilPing, () => this.#tick());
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
        participant?.selected(event.token);
        break;
      case 'permit':
        this.#permitted(event.n);
        break;
      case 'wait':
        this.#permit.answer(event.n, false);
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

  #permitted(n) {
    this.#permit.answer(n, true);
    if (!this.hasPermit()) {
      return;
    }
    if (this.#retries.size === 0) {
      this.#warnedReason = null;
    }
    this.#scheduleTick(this.#runtime.now());
    this.#admitted().forEach((each) => each.permitted());
  }

  #refused(participant, { code, message }) {
    if (code === 'closed') {
      this.#disconnect('closed', message);
    } else if (participant && code === 'limit') {
      const cancel = this.#runtime.schedule(LIMIT_RETRY_DELAY_MS, () => {
        this.#participants.delete(participant.ref);
        this.#enter(participant);
      });
      this.#retries.set(participant, cancel);
      this.#wait([participant], 'limit', message);
    } else {
      participant?.refused(code, message);
    }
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

  /** Deposes all leaders, and connects again later. Without a `leave`, locks outlast the permit. */
  #disconnect(reason, message) {
    const participants = this.#all();
    const socket = this.#detach();
    this.#setTimer(RECONNECT_DELAY_MS, () => this.#connect());
    const stillWorking = participants.filter((each) => !each.disconnected());
    if (stillWorking.length > 0) {
      const paths = stillWorking.map((each) => each.request.path).join(', ');
      this.#runtime.fatal(`lost ${paths}, and no "deselect" listener stops the work: ${message}`);
    }
    socket.destroy();
    this.#wait(this.#all(), reason, message);
  }

  /** Forgets the socket with its permit and timers. Returns the socket, or null. */
  #detach() {
    const socket = this.#socket;
    this.#socket = null;
    this.#permit = new Permit();
    this.#cancelTimer();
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

  #setTimer(delay, task) {
    this.#cancelTimer();
    this.#cancelTimer = this.#runtime.schedule(delay, task);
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
