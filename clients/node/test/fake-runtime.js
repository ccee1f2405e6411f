'use strict';

const { EventEmitter } = require('node:events');

/** A socket whose agent is played by the test. */
class ScriptedSocket extends EventEmitter {
  requests = [];

  constructor(path) {
    super();
    this.path = path;
  }

  write(line) {
    this.requests.push(JSON.parse(line));
  }

  end() {
    this.ended = true;
  }

  destroy() {
    this.destroyed = true;
    this.emit('close');
  }

  sent(op) {
    return this.requests.filter((request) => request.op === op);
  }

  reply(...events) {
    this.emit('data', events.map((event) => `${JSON.stringify(event)}\n`).join(''));
  }

  /** Answers the latest ping. */
  permit() {
    this.reply({ event: 'permit', n: this.sent('ping').at(-1).n });
  }

  /** Refuses the latest ping. */
  wait(reason) {
    this.reply({ event: 'wait', n: this.sent('ping').at(-1).n, reason, message: `why: ${reason}` });
  }

  /** Asks the candidate that has joined last to resign. */
  resign() {
    const { ref } = this.sent('join').at(-1);
    this.reply({ event: 'resign', ref, reason: 'drained', message: 'drained' });
  }

  /** Gives the lock to the candidate that has joined last. */
  grant(token) {
    const { ref, id, value } = this.sent('join').at(-1);
    this.reply(
      { event: 'changed', ref, leader: { id, value, token } },
      { event: 'selected', ref, token },
    );
  }
}

/** Stands in for lib/runtime.js. Time passes only when the test says so. */
class FakeRuntime {
  env = {};
  identity = () => '4711:123456';
  clocks = { monotonic: 0, wall: 0 };
  timers = new Set();
  warnings = [];
  uncaught = [];

  /** The latest one. */
  socket = null;

  now = () => ({ ...this.clocks });
  connect = (path) => (this.socket = new ScriptedSocket(path));
  warn = (message) => this.warnings.push(message);
  rethrow = (error) => this.uncaught.push(error.message);

  fatal(message) {
    throw new Error(`exit: ${message}`);
  }

  schedule(delay, task) {
    const timer = { at: this.clocks.monotonic + delay, task };
    this.timers.add(timer);
    return () => this.timers.delete(timer);
  }

  /** Moves both clocks, and runs no timer. */
  pause(ms) {
    this.clocks.monotonic += ms;
    this.clocks.wall += ms;
  }

  /** Moves both clocks, and runs each timer when it is due. */
  advance(ms) {
    const end = this.clocks.monotonic + ms;
    for (let timer; (timer = this.#firstTimer())?.at <= end;) {
      this.timers.delete(timer);
      this.pause(Math.max(0, timer.at - this.clocks.monotonic));
      timer.task();
    }
    this.pause(end - this.clocks.monotonic);
  }

  #firstTimer() {
    return [...this.timers].sort((a, b) => a.at - b.at)[0];
  }
}

module.exports = { FakeRuntime };
