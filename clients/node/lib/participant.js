'use strict';

const { inspect } = require('node:util');
const { Lock } = require('./lock');

/** A timer does not see the wall clock. So the permit of a leader that stops is read this often. */
const STOP_CHECK_PERIOD_MS = 250;

/** The program does no work. It may have a lock that still lacks a permit. */
const WAITING = 'waiting';
const LEADING = 'leading';

/** Two thirds of the permit are over, and `deselect` is due. No later permit undoes that. */
const EXPIRED = 'expired';

/** The program has heard `deselect`. It keeps the lock until its work has ended. */
const STOPPING = 'stopping';

/**
 * A candidate or watcher from one `start()` to the next `stop()`. Calls the program's listeners.
 *
 * Each lead ends in the same way: `deselect`, the end of the work, and only then `leave`. The work has
 * ended when all `deselect` listeners have returned, and their promises are fulfilled. If that takes too
 * long, or if nobody listens, the process ends (E1).
 *
 * A listener may throw, block, or call `stop()`. So listeners are called one by one, each after a
 * new look at the state. `emit` would tell the second listener to start work that the first has ended.
 */
class Participant {
  /** Set by the connection. */
  ref = null;
  leader = null;
  isStopped = false;

  #request;
  #emitter;
  #connection;
  #runtime;
  #startCallbacks = [];
  #state = WAITING;
  #lock = null;

  /** While stopping: when the work must have ended, on the monotonic clock. */
  #deadline = Infinity;

  /** While stopping: what the process says if it must end. */
  #exitMessage = '';
  #cancelStopCheck = () => {};

  /** Outlives a connection, so that the same leader is no `change` after a reconnect. */
  #lastLeaderToken = null;
  #waitReason = null;
  #nextRefresh = 0;

  constructor(request, emitter, connection, runtime) {
    this.#request = request;
    this.#emitter = emitter;
    this.#connection = connection;
    this.#runtime = runtime;
  }

  /** Returns the `join` or `watch`. With a lock, that resumes it. */
  request() {
    return { ...this.#request, ref: this.ref, ...(this.#lock && { token: this.#lock.token }) };
  }

  hasLock() {
    return this.#lock !== null;
  }

  token() {
    return this.#state === STOPPING ? null : (this.#lock?.token ?? null);
  }

  isSelected() {
    return !this.isExpired() && this.#state === LEADING;
  }

  /** Reads the clocks, and returns whether `deselect` is due. */
  isExpired() {
    if (this.timeUntilExpiry(this.#runtime.now()) <= 0) {
      this.#state = EXPIRED;
    }
    return this.#state === EXPIRED;
  }

  timeUntilExpiry(now) {
    return this.#isWorking() ? this.#lock.timeUntilStop(now) : Infinity;
  }

  whenLeaderKnown(callback) {
    this.#startCallbacks.push(callback);
  }

  changed(leader) {
    // While a leader resumes, the agent may not know it yet.
    if (this.#lock) {
      return;
    }
    this.leader = leader;
    if (leader && leader.token !== this.#lastLeaderToken) {
      this.#lastLeaderToken = leader.token;
      this.#postponeRefresh();
      this.#emit('change', leader.value, leader.id, leader.token);
    }
  }

  /** Takes a new lock, with the latest ping of this socket that has earned a permit. */
  selected(token, ping) {
    this.#lock = new Lock(token, 1000 * this.#request.ttl);
    this.#lock.renew(ping);
    this.#select();
  }

  /** Returns false if the lock is lost all the same. */
  resumed(token, nextPing) {
    return this.#lock.resume(token, nextPing, this.#runtime.now());
  }

  permitted(ping) {
    if (this.isExpired()) {
      return;
    }
    this.#waitReason = null;
    this.#lock?.renew(ping);
    this.#select();
    // The callbacks do not run in `changed`, where a new leader does not know yet that it leads.
    for (const callback of this.leader ? this.#startCallbacks.splice(0) : []) {
      this.#callUnlessStopped(callback, []);
    }
    if (this.leader && this.#runtime.now().monotonic >= this.#nextRefresh) {
      this.#refresh(this.leader);
    }
  }

  /** Emits a new reason for waiting, unless this candidate leads. Returns false if the event has no listener. */
  waits(reason, message) {
    if (this.isStopped || this.#isWorking() || reason === this.#waitReason) {
      return true;
    }
    this.#waitReason = reason;
    return this.#emit('wait', reason, message);
  }

  /** Takes the agent's bound for the next `join`, without a lock. Returns false unless it is lower. */
  lowerTtl(maxTtl) {
    const { path, ttl } = this.#request;
    if (typeof maxTtl !== 'number' || !(maxTtl < ttl)) {
      return false;
    }
    this.#runtime.warn(`${path}: ttl ${ttl} is above the cluster's max_ttl; using ${maxTtl}`);
    this.#request = { ...this.#request, ttl: maxTtl };
    return true;
  }

  refused(code, message) {
    this.stop();
    const error = Object.assign(new Error(`${this.#request.path}: ${message}`), { code });
    this.#call(this.#emitter.emit, ['error', error]);
  }

  /** Keeps a lock only if work depends on it. */
  disconnected() {
    if (this.#state === WAITING) {
      this.leader = null;
      this.#lock = null;
    }
    this.#lock?.disconnected();
  }

  /** Ends the lead within the rest of the permit. */
  lose(message) {
    this.#giveUp(this.#lock.timeUntilEnd(this.#runtime.now()), message);
  }

  /** Ends the lead within the grace. */
  resign(message) {
    this.#giveUp(1000 * this.#request.grace, message);
  }

  stop() {
    if (this.isStopped) {
      return;
    }
    this.isStopped = true;
    if (this.#state !== STOPPING) {
      this.resign('stop() was called');
    }
  }

  /** Returns whether the program has heard `select`, and no `deselect` since. */
  #isWorking() {
    return this.#state === LEADING || this.#state === EXPIRED;
  }

  #select() {
    if (this.#state !== WAITING || !(this.#lock?.timeUntilStop(this.#runtime.now()) > 0)) {
      return;
    }
    this.#state = LEADING;
    const args = this.#leaderArgs();
    for (const listener of this.#emitter.rawListeners('select')) {
      if (this.isSelected()) {
        this.#call(listener, args);
      }
    }
  }

  /** A second reason to stop can only shorten the time. */
  #giveUp(timeout, reason) {
    if (this.#state === WAITING) {
      this.#release();
      return;
    }
    this.#deadline = Math.min(this.#deadline, this.#runtime.now().monotonic + timeout);
    if (this.#isWorking()) {
      this.#deselect(reason);
    }
    if (this.#state === STOPPING) {
      this.#scheduleStopCheck();
    }
  }

  #deselect(reason) {
    const { path } = this.#request;
    const args = this.#leaderArgs();
    const listeners = this.#emitter.rawListeners('deselect');
    this.#state = STOPPING;
    this.leader = null;
    // With `stop()`, a program without a listener says that its work has ended.
    if (listeners.length === 0 && !this.isStopped) {
      this.#deadline = -Infinity;
      this.#exitMessage = `lost ${path}, and no "deselect" listener stops the work: ${reason}`;
      return;
    }
    const promises = listeners
      .map((listener) => this.#callOrExit(listener, args))
      .filter((result) => typeof result?.then === 'function');
    if (promises.length === 0) {
      this.#release();
      return;
    }
    this.#exitMessage = `a "deselect" listener of ${path} has not ended in time: ${reason}`;
    Promise.all(promises).then(
      () => this.#release(),
      (error) => this.#listenerFailed(error),
    );
  }

  /** Never ends the process at once. Settled promises and other leaders' listeners come first. */
  #scheduleStopCheck() {
    const delay = Math.max(0, Math.min(this.#timeUntilDeadline(), STOP_CHECK_PERIOD_MS));
    this.#cancelStopCheck();
    this.#cancelStopCheck = this.#runtime.schedule(delay, () => {
      if (this.#timeUntilDeadline() > 0) {
        this.#scheduleStopCheck();
      } else {
        this.#runtime.fatal(this.#exitMessage);
      }
    });
  }

  #timeUntilDeadline() {
    const now = this.#runtime.now();
    return Math.min(this.#deadline - now.monotonic, this.#lock.timeUntilEnd(now));
  }

  /** Frees the lock. The work must have ended. */
  #release() {
    this.#cancelStopCheck();
    this.#state = WAITING;
    this.#deadline = Infinity;
    this.#lock = null;
    this.leader = null;
    if (this.isStopped) {
      this.#connection.remove(this);
    } else {
      this.#connection.rejoin(this);
    }
  }

  #leaderArgs() {
    return [this.#request.value, this.#request.id, this.#lock.token];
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
    const ttlMs = 1000 * (this.#request.ttl ?? Infinity);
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

  #callOrExit(listener, args) {
    try {
      return listener.apply(this.#emitter, args);
    } catch (error) {
      return this.#listenerFailed(error);
    }
  }

  /** A handler of uncaught exceptions would let the work go on without the lock. */
  #listenerFailed(error) {
    this.#runtime.fatal(
      `a "deselect" listener of ${this.#request.path} has failed: ${inspect(error)}`,
    );
  }
}

module.exports = { Participant };
