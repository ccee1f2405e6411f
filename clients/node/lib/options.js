'use strict';

const os = require('node:os');
const { inspect } = require('node:util');

const DEFAULT_SOCKET = '/run/flip-elect/socket';
const MAX_PATH_LENGTH = 128;
const MAX_ID_BYTES = 64;
const MAX_VALUE_BYTES = 512;
const MIN_TTL_SECONDS = 2;
const MAX_TTL_SECONDS = 120;
const DEFAULT_TTL_SECONDS = 10;
const MAX_GRACE_SECONDS = 600;
const DEFAULT_GRACE_SECONDS = 10;

/** Leaves room for the rest of a generated id. */
const MAX_HOSTNAME_LENGTH = 40;

let generatedIds = 0;

/** Returns the path of the socket. Addresses and clients of etcd stand for the local agent. */
function parseSocket(connection, env) {
  // A URL has a colon before its first slash.
  const isPath = typeof connection === 'string' && /^[^:]*\//.test(connection);
  return isPath ? connection : env.FLIP_ELECT_SOCKET || DEFAULT_SOCKET;
}

/** Returns the fields of a `join`. Throws a TypeError or RangeError that names the bound. */
function parseCandidate(options, warn) {
  return {
    path: parsePath(options?.path),
    id: parseText('id', options.id, MAX_ID_BYTES) || generateId(),
    value: parseText('value', options.value, MAX_VALUE_BYTES),
    ttl: parseTtl(options, warn),
    grace: parseGrace(options.grace ?? DEFAULT_GRACE_SECONDS),
  };
}

function parsePath(path) {
  if (typeof path !== 'string' || !/^[!-~]+$/.test(path) || path.length > MAX_PATH_LENGTH) {
    throw new TypeError(
      `path must be 1 to ${MAX_PATH_LENGTH} visible ASCII characters, not ${inspect(path)}`,
    );
  }
  return path;
}

function parseText(name, given, maxBytes) {
  const text = String(given ?? '');
  const bytes = Buffer.byteLength(text);
  if (bytes > maxBytes) {
    throw new RangeError(`${name} must have at most ${maxBytes} bytes, not ${bytes}`);
  }
  return text;
}

/** Programs for vip may have any positive ttl. Safety does not depend on it, so it is clamped. */
function parseTtl({ path, ttl }, warn) {
  const seconds = Number(ttl || DEFAULT_TTL_SECONDS);
  const clamped = Math.min(Math.max(seconds, MIN_TTL_SECONDS), MAX_TTL_SECONDS);
  if (clamped !== seconds) {
    const problem = `ttl must be ${MIN_TTL_SECONDS} to ${MAX_TTL_SECONDS} seconds, not ${inspect(ttl)}`;
    if (!(seconds > 0)) {
      throw new RangeError(problem);
    }
    warn(`${path}: ${problem}; using ${clamped}`);
  }
  return clamped;
}

function parseGrace(grace) {
  const seconds = typeof grace === 'string' && grace.trim() ? Number(grace) : grace;
  if (typeof seconds !== 'number' || !(seconds >= 0 && seconds <= MAX_GRACE_SECONDS)) {
    throw new RangeError(`grace must be 0 to ${MAX_GRACE_SECONDS} seconds, not ${inspect(grace)}`);
  }
  return seconds;
}

function generateId() {
  return `${os.hostname().slice(0, MAX_HOSTNAME_LENGTH)}:${process.pid}:${++generatedIds}`;
}

function checkCallback(name, callback) {
  if (callback && typeof callback !== 'function') {
    throw new TypeError(`${name} must be a function, not ${inspect(callback)}`);
  }
}

module.exports = { parseSocket, parseCandidate, parsePath, checkCallback };
