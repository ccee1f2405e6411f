'use strict';

const assert = require('node:assert/strict');
const { test } = require('node:test');
const { createController } = require('../lib/controller');
const { FakeRuntime } = require('./fake-runtime');

/** A connected candidate. `log` gets its events, and the call of its function. */
function joined(fn = () => {}, options = {}) {
  const runtime = new FakeRuntime();
  const controller = createController('127.0.0.1:4001', runtime);
  const log = [];
  const defaults = { path: '/db', id: 'a', value: 'v', ttl: 3 };
  const candidate = controller({ ...defaults, ...options }, (...args) => {
    log.push(`fn ${args}`);
    fn();
  });
  record(candidate, log, 'change', 'select', 'deselect').start();
  runtime.advance(0);
  return { runtime, controller, candidate, log, socket: runtime.socket };
}

/** A leader with token 7, a permit of 3 s from time 0, and an empty log. */
function leading(options) {
  const given = joined(undefined, options);
  elect(given.socket, '7');
  given.log.length = 0;
  return given;
}

function elect(socket, token) {
  socket.permit();
  socket.grant(token);
}

/** Lets time pass while the agent answers each ping. */
function advanceWithPermits(runtime, ms) {
  for (let i = 0; i < ms / 250; i++) {
    runtime.advance(250);
    runtime.socket.permit();
  }
}

/** Ends a leader's connection, and returns its next socket. */
function reconnect(runtime) {
  runtime.socket.emit('end');
  runtime.advance(50);
  return runtime.socket;
}

/** Adds a `deselect` listener that returns a promise. Returns a function that fulfils it. */
function stopsSlowly(candidate) {
  let resolve;
  const promise = new Promise((it) => (resolve = it));
  candidate.once('deselect', () => promise);
  return () => {
    resolve();
    return settled();
  };
}

function settled() {
  return new Promise(setImmediate);
}

/** Returns the joins and leaves after the first join. */
function laterRequests(socket) {
  return socket.requests
    .filter(({ op }) => op !== 'ping')
    .slice(1)
    .map(({ op, ref, token }) => [op, ref, token].join(' ').trim());
}

function record(emitter, log, ...events) {
  events.forEach((event) => emitter.on(event, (...args) => log.push(`${event} ${args}`)));
  return emitter;
}

function ledByOther(ref) {
  return { event: 'changed', ref, leader: { id: 'b', value: 'w', token: '9' } };
}

function fail() {
  throw new Error('boom');
}

// Options

test('anything but a socket path means the local agent', () => {
  function socketOf(connection, env) {
    const runtime = Object.assign(new FakeRuntime(), { env });
    createController(connection, runtime).watch('/db').start();
    runtime.advance(0);
    return runtime.socket.path;
  }
  const env = { FLIP_ELECT_SOCKET: '/from/env' };

  for (const etcd of [undefined, 'a:4001,b:4002', 'http://a/', 'a', ['a:4001'], {}]) {
    assert.equal(socketOf(etcd, env), '/from/env');
  }
  assert.equal(socketOf('./socket', env), './socket');
  assert.equal(socketOf('a:4001', {}), '/run/flip-elect/socket');
});

test('numbers become strings, and generated ids and secrets differ', () => {
  const { controller, socket } = joined();

  const candidate = controller({ path: '/n', id: 0, value: 80 }).start();

  const { secret, ...join } = socket.sent('join')[1];
  assert.deepEqual(join, {
    op: 'join',
    ref: 2,
    path: '/n',
    id: '0',
    value: '80',
    ttl: 10,
    grace: 10,
    exclusive: '4711:123456',
  });
  assert.notEqual(secret, socket.sent('join')[0].secret);
  assert.equal(candidate.localdata(), '0:::80');
  assert.notEqual(controller({ path: '/n' }).localid(), controller({ path: '/n' }).localid());
});

test('each ttl that vip accepts is brought within the bounds', () => {
  const { controller, socket, runtime } = joined();

  [0, '5', 1, 86400].forEach((ttl) => controller({ path: '/t', ttl }).start());

  assert.deepEqual(
    socket.sent('join').map(({ ttl }) => ttl),
    [3, 10, 5, 2, 120],
  );
  assert.deepEqual(runtime.warnings, [
    '/t: ttl must be 2 to 120 seconds, not 1; using 2',
    '/t: ttl must be 2 to 120 seconds, not 86400; using 120',
  ]);
});

test('a grace within its bounds is sent, and any other throws', () => {
  const { controller, socket } = joined();

  [0, '0.5', 600].forEach((grace) => controller({ path: '/g', grace }).start());

  assert.deepEqual(
    socket.sent('join').map(({ grace }) => grace),
    [10, 0, 0.5, 600],
  );
  for (const grace of [-1, 601, '10s', '', true, NaN]) {
    assert.throws(() => controller({ path: '/g', grace }), /grace must be 0 to 600 seconds, not/);
  }
});

test('a wrong option throws with its bound', () => {
  const { controller } = joined();

  assert.throws(() => controller(), /path must be 1 to 128 .* not undefined/);
  assert.throws(() => controller({ path: '/a b' }), /visible ASCII/);
  assert.throws(() => controller.watch('x'.repeat(129)), /1 to 128/);
  assert.throws(() => controller({ path: '/a', id: 'é'.repeat(33) }), /id .* 64 bytes, not 66/);
  assert.throws(() => controller({ path: '/a', value: 'x'.repeat(513) }), /value .* 512 bytes/);
  assert.throws(() => controller({ path: '/a', ttl: '10s' }), /2 to 120 seconds, not '10s'/);
  assert.throws(() => controller({ path: '/a' }, 'run'), /fn must be a function/);
});

// Selection

test('the winner hears change, fn and select, once it has lock and permit', () => {
  const { candidate, socket, log } = joined();
  candidate.start(() => log.push(`done ${candidate.isSelected()}`));

  socket.grant('7');
  assert.equal(candidate.isSelected(), false);
  assert.deepEqual(log, ['change v,a,7']);

  socket.permit();
  socket.permit();
  assert.deepEqual(log, ['change v,a,7', 'fn v,a,7', 'select v,a,7', 'done true']);
  assert.equal(candidate.token(), '7');
  assert.equal(socket.sent('join').length, 1);
});

test('a waiter knows the leader, but has no token', () => {
  const { candidate, socket } = joined();

  socket.permit();
  socket.reply(ledByOther(1));

  assert.deepEqual([candidate.id(), candidate.value(), candidate.token()], ['b', 'w', null]);
  assert.equal(candidate.isSelected(), false);
});

test('a watcher hears no change for a vacancy, or for the same leader after a reconnect', () => {
  const { controller, runtime, socket, log } = joined();
  const watcher = record(controller.watch('/w'), log, 'change').start();

  socket.reply(ledByOther(2));
  socket.emit('end');
  runtime.advance(250);
  runtime.socket.reply(ledByOther(2), { event: 'changed', ref: 2, leader: null });

  assert.deepEqual(runtime.socket.sent('watch'), [{ op: 'watch', ref: 2, path: '/w' }]);
  assert.deepEqual(log, ['change w,b,9']);
  assert.equal(watcher.value(), null);
});

test('permits keep a leader, which hears refresh and ping every half ttl', () => {
  const { candidate, runtime, socket, log } = leading();
  record(candidate, log, 'refresh', 'ping');

  advanceWithPermits(runtime, 3000);

  assert.deepEqual(log, ['refresh v,a,7', 'ping v,a,7', 'refresh v,a,7', 'ping v,a,7']);
  assert.equal(socket.sent('ping').length, 14);
});

// Permits and pauses

test('a lead ends two thirds of the ttl after a ping, whatever is refused meanwhile', () => {
  const { candidate, runtime, socket, log } = joined();
  runtime.advance(200);
  elect(socket, '7');

  runtime.advance(1799);
  socket.wait('no_quorum');
  assert.equal(candidate.isSelected(), true);

  runtime.advance(1);
  assert.equal(log.at(-1), 'deselect v,a,7');
  assert.deepEqual([candidate.isSelected(), candidate.token()], [false, null]);
  assert.deepEqual(laterRequests(socket), ['leave 1', 'join 2']);
});

for (const clock of ['monotonic', 'wall']) {
  test(`the ${clock} clock alone ends a lead for good, without any timer`, () => {
    const { candidate, runtime } = leading();

    runtime.clocks[clock] += 2000;
    assert.equal(candidate.isSelected(), false);

    runtime.clocks[clock] -= 2000;
    assert.equal(candidate.isSelected(), false);
  });
}

test('a leader outlasts each pause below two thirds of the ttl', () => {
  const { candidate, runtime, socket, log } = leading();

  for (let i = 0; i < 3; i++) {
    runtime.pause(1999);
    runtime.advance(0);
    socket.permit();
  }

  assert.deepEqual(log, []);
  assert.equal(candidate.isSelected(), true);
});

test('a permit that comes after two thirds of the ttl saves no lead', () => {
  const { runtime, socket, log } = leading();
  runtime.advance(1750);

  runtime.pause(250);
  socket.permit();

  assert.deepEqual(log, ['deselect v,a,7']);
});

test('each leader of a connection has its own ttl', () => {
  const { controller, candidate, runtime, socket } = leading();
  const other = controller({ path: '/other', ttl: 30 }).start();
  socket.grant('8');

  runtime.advance(19999);

  assert.deepEqual([candidate.isSelected(), other.isSelected()], [false, true]);
});

test('a permit that lay in the buffer selects nobody, and its lock is not resumed', () => {
  const { runtime, socket, log } = joined();

  runtime.pause(2000);
  elect(socket, '7');
  socket.emit('end');
  runtime.advance(250);

  assert.deepEqual(log, ['change v,a,7']);
  assert.equal(runtime.socket.sent('join')[0].token, undefined);
});

test('no select follows an fn that has blocked the event loop for too long', () => {
  const { runtime, socket, log } = joined(() => runtime.pause(2000));

  elect(socket, '7');

  assert.deepEqual(log, ['change v,a,7', 'fn v,a,7', 'deselect v,a,7']);
});

test('a late answer counts from its own ping', () => {
  const { candidate, runtime, socket } = joined(undefined, { ttl: 30 });
  socket.grant('7');
  runtime.advance(19999);

  socket.reply({ event: 'permit', n: 1 });
  assert.equal(candidate.isSelected(), true);

  runtime.pause(1);
  assert.equal(candidate.isSelected(), false);
});

// Resuming

test('a program for vip outlives a restart of the agent, and hears nothing of it', () => {
  const { candidate, runtime, socket, log } = leading();
  record(candidate.removeAllListeners('deselect'), log, 'wait', 'error');

  socket.reply({ event: 'error', code: 'closed', message: 'the agent stops' });
  for (let i = 0; i < 38; i++) {
    runtime.advance(50);
    runtime.socket.emit('error', { code: 'ECONNREFUSED' });
  }
  runtime.advance(50);
  runtime.socket.wait('not_up');
  runtime.socket.reply({ event: 'changed', ref: 1, leader: null });
  assert.deepEqual([candidate.isSelected(), candidate.id()], [true, 'a']);
  runtime.socket.grant('7');
  runtime.socket.permit();
  advanceWithPermits(runtime, 5000);

  assert.deepEqual(runtime.socket.sent('join'), [{ ...socket.sent('join')[0], token: '7' }]);
  assert.deepEqual([log, runtime.warnings], [[], []]);
  assert.deepEqual([candidate.isSelected(), candidate.token()], [true, '7']);
});

test('permits of a new connection do not count before its selected', () => {
  const { runtime, log } = leading();
  reconnect(runtime);

  advanceWithPermits(runtime, 2000);

  assert.deepEqual(log, ['deselect v,a,7']);
  assert.deepEqual(laterRequests(runtime.socket), ['leave 1', 'join 2']);
});

test('a ping from before the selected of a new connection renews nothing', () => {
  const { runtime, log } = leading();
  const socket = reconnect(runtime);

  socket.grant('7');
  socket.reply({ event: 'permit', n: 1 });
  runtime.advance(1950);

  assert.deepEqual(log, ['deselect v,a,7']);
});

test('a selected after the end of the old permit is answered with leave', () => {
  const { candidate, runtime, log } = leading();
  const socket = reconnect(runtime);

  runtime.pause(2950);
  socket.grant('7');
  socket.permit();

  assert.deepEqual(log, ['deselect v,a,7']);
  assert.deepEqual(laterRequests(socket), ['leave 1', 'join 2']);
  assert.equal(candidate.isSelected(), false);
});

test('a selected after the end of the old permit gives a slow stop no more time', () => {
  const { candidate, runtime, socket } = leading();
  stopsSlowly(candidate);
  socket.resign();
  const next = reconnect(runtime);

  runtime.pause(2950);
  next.grant('7');
  next.permit();

  assert.throws(() => runtime.advance(0), /exit: .* has not ended in time/);
});

test('a selected with another token resumes nothing', () => {
  const { runtime, log } = leading();

  reconnect(runtime).grant('8');

  assert.deepEqual(log, ['deselect v,a,7']);
});

for (const code of ['lost', 'invalid']) {
  test(`a leader whose resume is ${code} stops at once, and joins anew`, () => {
    const { candidate, runtime, log } = leading();
    record(candidate, log, 'wait', 'error');
    const socket = reconnect(runtime);

    socket.reply({ event: 'error', ref: 1, code, message: 'no' });
    socket.reply({ event: 'error', ref: 1, code: 'invalid', message: 'unknown ref' });

    assert.deepEqual(log, ['deselect v,a,7', 'wait lost,no']);
    assert.deepEqual(laterRequests(socket), ['leave 1', 'join 2']);
  });
}

test('a full server is asked again to resume the lock', () => {
  const { candidate, runtime } = leading();
  const socket = reconnect(runtime);

  socket.reply({ event: 'error', ref: 1, code: 'limit', message: 'full' });
  runtime.advance(1000);

  assert.deepEqual(laterRequests(socket), ['join 2 7']);
  assert.equal(candidate.isSelected(), true);
});

// Resigning

test('a leader that is asked to resign hears deselect, leaves, and joins again', () => {
  const { candidate, socket, log } = leading();
  record(candidate, log, 'wait');

  socket.resign();

  assert.deepEqual(log, ['deselect v,a,7', 'wait resigned,drained']);
  assert.deepEqual(laterRequests(socket), ['leave 1', 'join 2']);
});

test('a winner without a permit resigns without deselect', () => {
  const { socket, log } = joined();
  socket.grant('7');

  socket.resign();

  assert.deepEqual(log, ['change v,a,7']);
  assert.deepEqual(laterRequests(socket), ['leave 1', 'join 2']);
});

test('a promise keeps the lock during the grace, also across a restart of the agent', async () => {
  const { candidate, runtime, socket, log } = leading();
  const finish = stopsSlowly(candidate);

  socket.resign();
  const next = reconnect(runtime);
  next.grant('7');
  next.resign();
  advanceWithPermits(runtime, 9750);
  assert.deepEqual([laterRequests(socket), laterRequests(next)], [[], []]);
  assert.deepEqual([candidate.isSelected(), candidate.token()], [false, null]);

  await finish();
  advanceWithPermits(runtime, 1000);
  assert.deepEqual(log, ['deselect v,a,7']);
  assert.deepEqual(laterRequests(next), ['leave 1', 'join 2']);
});

test('a promise that outlasts the grace ends the process, and frees no lock', () => {
  const { candidate, runtime, socket } = leading({ grace: 5 });
  stopsSlowly(candidate);

  socket.resign();
  advanceWithPermits(runtime, 4750);
  runtime.advance(249);

  assert.throws(() => runtime.advance(1), /exit: .* of \/db has not ended in time: drained/);
  assert.deepEqual(socket.sent('leave'), []);
});

test('the grace extends no permit', () => {
  const { candidate, runtime, socket } = leading();
  stopsSlowly(candidate);

  socket.resign();
  runtime.advance(2999);

  assert.throws(() => runtime.advance(1), /exit: .* has not ended in time/);
});

test('an async listener that awaits nothing needs no grace', async () => {
  const { candidate, runtime, socket } = leading({ grace: 0 });
  candidate.on('deselect', async () => {});

  socket.resign();
  await settled();
  runtime.advance(0);

  assert.deepEqual(laterRequests(socket), ['leave 1', 'join 2']);
});

test('a program for vip that is asked to resign ends, and sends no leave', () => {
  const { candidate, runtime, socket } = leading();
  candidate.removeAllListeners('deselect');

  socket.resign();

  assert.throws(() => runtime.advance(0), /exit: lost \/db, and no "deselect" .*: drained/);
  assert.deepEqual(socket.sent('leave'), []);
});

// Losses

test('a deposed leader rejoins, needs a new permit, and does not run fn again', () => {
  const { candidate, runtime, socket, log } = leading();

  runtime.advance(2000);
  socket.grant('8');
  assert.equal(candidate.isSelected(), false);

  socket.permit();
  assert.deepEqual(log, ['deselect v,a,7', 'change v,a,8', 'select v,a,8']);
});

test('a leader gives up in time while it cannot connect', () => {
  const { runtime, log } = leading();

  for (let i = 0; i < 40; i++) {
    assert.deepEqual(log, []);
    runtime.socket.emit('error', { code: 'ENOENT' });
    runtime.advance(50);
  }

  assert.deepEqual(log, ['deselect v,a,7']);
});

test('a promise has the last third of the permit, whatever the grace and later permits', () => {
  const { candidate, runtime, socket } = leading({ grace: 0 });
  stopsSlowly(candidate);

  runtime.advance(2999);
  socket.permit();

  assert.equal(candidate.isSelected(), false);
  assert.throws(() => runtime.advance(1), /exit: .* has not ended in time/);
  assert.deepEqual(socket.sent('leave'), []);
});

test('a loss without a listener ends the process, after the listeners of the others', () => {
  const { controller, candidate, runtime, socket, log } = leading();
  candidate.removeAllListeners('deselect');
  controller({ path: '/other', ttl: 3 })
    .once('deselect', () => log.push('other'))
    .start();
  socket.grant('8');

  assert.throws(() => runtime.advance(2000), /exit: lost \/db, and no "deselect" listener/);
  assert.deepEqual(log, ['other']);
});

test('a rejected promise ends the process, and frees no lock', async () => {
  const { candidate, runtime, socket, log } = leading();
  runtime.fatal = (message) => log.push(message);
  candidate.on('deselect', async () => fail());

  socket.resign();
  await settled();

  assert.match(log.at(-1), /of \/db has failed: Error: boom/);
  assert.deepEqual(socket.sent('leave'), []);
});

test('a deselect listener that throws ends the process, and frees no lock', () => {
  const { candidate, socket } = leading();
  candidate.on('deselect', fail);

  assert.throws(() => candidate.stop(), /exit: .* of \/db has failed: Error: boom/);
  assert.deepEqual(socket.sent('leave'), []);
});

test('other listeners that throw hide no event', () => {
  const { candidate, runtime, socket, log } = joined(fail);
  candidate.on('change', fail);

  elect(socket, '7');

  assert.equal(log.at(-1), 'select v,a,7');
  assert.deepEqual(runtime.uncaught, ['boom', 'boom']);
});

// Stopping

test('stop emits deselect before it leaves, and waits only a second for the agent', () => {
  const { candidate, runtime, socket, log } = leading();
  candidate.on('deselect', () => log.push(`${socket.sent('leave').length} leaves`));

  candidate.stop();
  candidate.stop();
  runtime.advance(1000);

  assert.deepEqual(log, ['deselect v,a,7', '0 leaves']);
  assert.deepEqual(socket.sent('leave'), [{ op: 'leave', ref: 1 }]);
  assert.deepEqual([socket.ended, socket.destroyed, runtime.timers.size], [true, true, 0]);
});

test('stop keeps the lock until the promises of all listeners are fulfilled', async () => {
  const { candidate, runtime, socket } = leading();
  const finishFirst = stopsSlowly(candidate);
  const finishSecond = stopsSlowly(candidate);

  candidate.stop();
  await finishFirst();
  advanceWithPermits(runtime, 5000);
  assert.deepEqual(laterRequests(socket), []);

  await finishSecond();
  runtime.advance(1000);
  assert.deepEqual([laterRequests(socket), runtime.timers.size], [['leave 1'], 0]);
});

test('stop needs no listener, and no agent', () => {
  const { candidate, runtime, socket } = leading();
  candidate.removeAllListeners('deselect');
  socket.emit('end');

  candidate.stop();

  assert.equal(runtime.timers.size, 0);
});

for (const [event, expected] of [
  ['change', []],
  ['select', ['change v,a,7', 'deselect v,a,7']],
]) {
  test(`stop within ${event} keeps later listeners from starting work`, () => {
    const { candidate, socket, log } = joined();
    candidate.prependListener(event, () => candidate.stop());

    elect(socket, '7');

    assert.deepEqual(log, expected);
  });
}

test('stop within deselect leaves no timer', () => {
  const { candidate, runtime, socket } = leading();
  candidate.on('deselect', () => candidate.stop());

  socket.emit('end');
  runtime.advance(3000);

  assert.equal(runtime.timers.size, 0);
});

test('start after the last stop opens another connection', () => {
  const { candidate, runtime, socket, log } = leading();

  candidate.stop();
  candidate.start();
  runtime.advance(0);
  socket.emit('end');
  elect(runtime.socket, '8');

  assert.notEqual(runtime.socket, socket);
  assert.deepEqual(log, ['deselect v,a,7', 'change v,a,8', 'select v,a,8']);
});

test('a grant from before a stop selects nobody', () => {
  const { controller, candidate, socket } = leading();
  const other = controller({ path: '/other' }).start();

  other.stop();
  other.start();
  socket.reply({ event: 'selected', ref: 2, token: '8' });

  assert.deepEqual([candidate.isSelected(), other.isSelected()], [true, false]);
});

// Waiting

for (const [code, expected] of [
  ['ENOENT', /no agent at/],
  ['EACCES', /group flip-elect/],
]) {
  test(`${code} is said once for all candidates, which keep trying`, () => {
    const { controller, runtime } = joined();
    const other = controller({ path: '/other' }).start();

    for (let i = 0; i < 3; i++) {
      runtime.socket.emit('error', { code });
      runtime.advance(250);
    }
    elect(runtime.socket, '7');

    assert.equal(runtime.warnings.length, 1);
    assert.match(runtime.warnings[0], expected);
    assert.equal(other.isSelected(), true);
  });
}

test('a wait listener hears each outage once, in place of stderr', () => {
  const { candidate, runtime, socket, log } = joined();
  record(candidate, log, 'wait');

  for (const answer of ['wait', 'wait', 'permit', 'wait']) {
    socket[answer]('no_quorum');
    runtime.advance(250);
  }

  assert.deepEqual(log, Array(2).fill('wait no_quorum,why: no_quorum'));
  assert.deepEqual(runtime.warnings, []);
});

test('a waiter names a silent agent, and keeps its place', () => {
  const { runtime, socket } = joined();

  runtime.advance(5000);

  assert.deepEqual(runtime.warnings, [`waiting: the agent at ${socket.path} does not answer`]);
  assert.equal(runtime.socket, socket);
});

test('a full server is asked again each second, with a higher ref', () => {
  const { runtime, socket, log } = joined();

  for (const ref of [1, 2]) {
    socket.reply({ event: 'error', ref, code: 'limit', message: 'full' });
    socket.permit();
    runtime.advance(1000);
  }
  socket.grant('7');
  socket.permit();

  assert.equal(socket.sent('join').at(-1).ref, 3);
  assert.deepEqual(runtime.warnings, ['waiting: full']);
  assert.equal(log.at(-1), 'select v,a,7');
});

test('a refused join is an error, and stops the candidate', () => {
  const { runtime, socket } = joined();

  socket.reply({ event: 'error', ref: 1, code: 'invalid', message: 'bad id' });

  assert.deepEqual(runtime.uncaught, ['/db: bad id']);
  assert.equal(socket.ended, true);
});

test('a ttl above max_ttl becomes that bound, with a warning', () => {
  const { candidate, runtime, socket } = joined(undefined, { ttl: 60 });

  socket.reply({ event: 'error', ref: 1, code: 'invalid', message: 'too long', max_ttl: 3 });
  socket.permit();
  socket.reply({ event: 'selected', ref: 2, token: '7' });

  assert.deepEqual(
    socket.sent('join').map(({ ttl }) => ttl),
    [60, 3],
  );
  assert.deepEqual(runtime.warnings, ["/db: ttl 60 is above the cluster's max_ttl; using 3"]);
  assert.equal(candidate.isSelected(), true);
  runtime.advance(2000);
  assert.equal(candidate.isSelected(), false, 'the permit has the new ttl');
});

test('a refusal that names no lower max_ttl is an error', () => {
  const { runtime, socket } = joined();

  socket.reply({ event: 'error', ref: 1, code: 'invalid', message: 'bad ttl', max_ttl: 3 });

  assert.deepEqual(runtime.uncaught, ['/db: bad ttl']);
});

test('lines may come in pieces, and unknown events are ignored', () => {
  const { socket, log } = joined();

  for (const character of `{"event":"new"}\n${JSON.stringify(ledByOther(1))}\n`) {
    socket.emit('data', character);
  }

  assert.deepEqual(log, ['change w,b,9']);
});

test('a socket that speaks another protocol is named', () => {
  for (const text of ['HTTP/1.1 400 Bad Request\r\n', 'null\n', 'x'.repeat(70000)]) {
    const { runtime, socket } = joined();

    socket.emit('data', text);

    assert.match(runtime.warnings[0], /is not the election socket/);
  }
});

test('the identity of the process is its pid and start time', () => {
  const stat = `/proc/${process.pid}/stat`;
  const start = require('node:child_process').execFileSync('cut', ['-d', ' ', '-f', '22', stat]);

  assert.equal(require('../lib/runtime').identity(), `${process.pid}:${String(start).trim()}`);
});
