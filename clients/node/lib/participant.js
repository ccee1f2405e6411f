'use strict';

const { inspect } = require('node:util');

/**
 * A candidate or watcher from one `start()` to the next `stop()`. Calls the program's listeners.
 *
 * A listener may throw, block, or call `stop()`. So listeners are called one by one, each after a
 * new look at the state. `emit` would tell the second listener to start work that the first has ended.
 */
class Participant {
  /** The `join` or `watch`, without a ref. */
  request;

  /** Set by the connection. */
  ref = null;
  leader = null;

  /** Set while the candidate has the lock, with or without a permit. */
  token = null;
  isStopped = false;

  #emitter;
  #connection;
  #runtime;
  #startCallbacks = [];

  /** The `select` listeners that are still due. Null unless the program was told to work. */
  #pendingSelects = null;

  /** Outlives a connection, so that the same leader is no `change` after a reconnect. */
  #lastLeaderToken = null;
  #waitReason = null;
  #nextRefresh = 0;

  constructor(request, emitter, connection, runtime) {
    this.request = request;
    this.#emitter = emitter;
    this.#connection = connection;
    this.#runtime = runtime;
  }

  isSelected() {
    return this.token !== null && this.#connection.hasPermit();
  }

  /** Returns whether the program has heard `select`, and no `deselect` since. */
  isWorking() {
    return this.#pendingSelects !== null;
  }

  whenLeaderKnown(callback) {
    this.#startCallbacks.push(callback);
  }

  changed(leader) {
    this.leader = leader;
    if (leader && leader.token !== this.#lastLeaderToken) {
      this.#lastLeaderToken = leader.token;
      this.#postponeRefresh();
      this.#emit('change', leader.value, leader.id, leader.token);
    }
  }

  selected(token) {
    this.token = token;
    this.#select();
  }

  permitted() {
    this.#waitReason = null;
    this.#select();
    // Not in `changed`: at that point, the winner does not know yet that it has won.
    for (const callback of this.leader ? this.#startCallbacks.splice(0) : []) {
      this.#callUnlessStopped(callback, []);
    }
    if (this.leader && this.#runtime.now().monotonic >= this.#nextRefresh) {
      this.#refresh(this.leader);
    }
  }

  /** Emits a new reason for waiting. Returns false if the reason is new, and nobody listens. */
  waits(reason, message) {
    if (this.isStopped || reason === this.#waitReason) {
      return true;
    }
    this.#waitReason = reason;
    return this.#emit('wait', reason, message);
  }

  refused(code, message) {
    this.stop();
    const error = Object.assign(new Error(`${this.request.path}: ${message}`), { code });
    this.#call(this.#emitter.emit, ['error', error]);
  }

  /** Forgets leader and lock, and emits `deselect` if due. Returns false if work may go on. */
  disconnected() {
    const wasWorking = this.isWorking();
    const args = [this.request.value, this.request.id, this.token];
    this.leader = null;
    this.token = null;
    this.#pendingSelects = null;
    if (!wasWorking) {
      return true;
    }
    const listeners = this.#emitter.rawListeners('deselect');
    listeners.forEach((listener) => this.#callOrExit(listener, args));
    return listeners.length > 0;
  }

  stop() {
    if (!this.isStopped) {
      this.isStopped = true;
      // No listener is needed here: with `stop()`, the program says that its work has ended.
      this.disconnected();
      this.#connection.remove(this);
    }
  }

  /** If a listener blocks beyond the permit, the others wait for the next permit. */
  #select() {
    while (this.isSelected()) {
      this.#pendingSelects ??= this.#emitter.rawListeners('select');
      const listener = this.#pendingSelects.shift();
      if (!listener) {
        return;
      }
      this.#call(listener, [this.request.value, this.request.id, this.token]);
    }
  }

  /** Emits the events with which vip shows that a lock was renewed. */
  #refresh({ value, id, token }) {
    this.#postponeRefresh();
    if (this.isSelected()) {
      this.#emit('refresh', value, id, token);
    }
    this.#emit('ping', value, id, token);
  }

  #postponeRefresh() {
    const ttlMs = 1000 * (this.request.ttl ?? Infinity);
    this.#nextRefresh = this.#runtime.now().monotonic + ttlMs / 2;
  }

  #emit(event, ...args) {
    const listeners = this.#emitter.rawListeners(event);
    listeners.forEach((listener) => this.#callUnlessStopped(listener, args));
    return listeners.length > 0;
  }

  #callUnlessStopped(listener, args) {
    if (!this.isStopped) {
      this.#call(listener, args);
    }
  }

  #call(listener, args) {
    try {
      listener.apply(this.#emitter, args);
    } catch (error) {
      this.#runtime.rethrow(error);
    }
  }

  /** A handler of uncaught exceptions would let the work go on without the lock. */
  #callOrExit(listener, args) {
    try {
      listener.apply(this.#emitter, args);
    } catch (error) {
      this.#runtime.fatal(
        `a "deselect" listener of ${this.request.path} has failed: ${inspect(error)}`,
      );
    }
  }
}

module.exports = { Participant };
