'use strict';

const { randomUUID } = require('node:crypto');
const { EventEmitter } = require('node:events');
const { Connection } = require('./connection');
const { parseSocket, parseCandidate, parsePath, checkCallback } = require('./options');
const { Participant } = require('./participant');

/** Returns the function that makes candidates. index.d.ts describes it. */
function createController(address, runtime) {
  const connection = new Connection(parseSocket(address, runtime.env), runtime);

  function controller(options, fn) {
    checkCallback('fn', fn);
    const fields = parseCandidate(options, runtime.warn);
    const request = { op: 'join', ...fields, secret: randomUUID(), exclusive: runtime.identity() };
    const candidate = new Candidate(request, connection, runtime);
    return fn ? candidate.once('select', fn) : candidate;
  }

  controller.watch = (path) =>
    new Watcher({ op: 'watch', path: parsePath(path) }, connection, runtime);
  return controller;
}

/** Key of the participant of the latest `start()`, which only the two classes below may see. */
const PARTICIPANT = Symbol('participant');

class Watcher extends EventEmitter {
  [PARTICIPANT] = null;
  #request;
  #connection;
  #runtime;

  constructor(request, connection, runtime) {
    super();
    this.#request = request;
    this.#connection = connection;
    this.#runtime = runtime;
  }

  start(done) {
    checkCallback('done', done);
    if (!this[PARTICIPANT] || this[PARTICIPANT].isStopped) {
      this[PARTICIPANT] = new Participant(this.#request, this, this.#connection, this.#runtime);
      this.#connection.add(this[PARTICIPANT]);
    }
    if (done) {
      this[PARTICIPANT].whenLeaderKnown(done);
    }
    return this;
  }

  stop() {
    this[PARTICIPANT]?.stop();
  }

  id() {
    return this[PARTICIPANT]?.leader?.id ?? null;
  }

  value() {
    return this[PARTICIPANT]?.leader?.value ?? null;
  }
}

class Candidate extends Watcher {
  #request;

  constructor(request, connection, runtime) {
    super(request, connection, runtime);
    this.#request = request;
  }

  isSelected() {
    return this[PARTICIPANT]?.isSelected() ?? false;
  }

  /** Returns only this candidate's own token. With its successor's, a deposed leader would pass the fencing check. */
  token() {
    return this[PARTICIPANT]?.token() ?? null;
  }

  localid() {
    return this.#request.id;
  }

  localvalue() {
    return this.#request.value;
  }

  localdata() {
    return `${this.localid()}:::${this.localvalue()}`;
  }
}

module.exports = { createController };
