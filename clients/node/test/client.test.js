'use strict';

const assert = require('node:assert/strict');
const { test } = require('node:test');
const { createController } = require('../lib/controller');
const { FakeRuntime } = require('./fake-runtime');

/** A connected candidate. `log` gets its events, and the call of its function. */
function joined(fn = () => {}) {
  const runtime = new FakeRuntime();
  const controller = createController('127.0.0.1:4001', runtime);
  const log = [];
  const candidate = controller({ path: '/db', id: 'a', value: 'v', ttl: 2 }, (...args) => {
    log.push(`fn ${args}`);
    fn();
  });
  record(candidate, log, 'change', 'select', 'deselect').start();
  runtime.advance(0);
  return { runtime, controller, candidate, log, socket: runtime.socket };
}

/** A leader with token 7, a permit from time 0, and an empty log. */
function leading() {
  const given = joined();
  elect(given.socket, '7');
  given.log.length = 0;
  return given;
}

function elect(socket, token) {
  socket.permit();
  socket.grant(token);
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

test('numbers become strings, and generated ids differ', () => {
  const { controller, socket } = joined();

  const candidate = controller({ path: '/n', id: 0, value: 80 }).start();

  assert.deepEqual(socket.sent('join')[1], {
    op: 'join',
    ref: 2,
    path: '/n',
    id: '0',
    value: '80',
    ttl: 10,
  });
  assert.equal(candidate.localdata(), '0:::80');
  assert.notEqual(controller({ path: '/n' }).localid(), controller({ path: '/n' }).localid());
});

test('each ttl that vip accepts is brought within the bounds', () => {
  const { controller, socket, runtime } = joined();

  [0, '5', 1, 86400].forEach((ttl) => controller({ path: '/t', ttl }).start());

  assert.deepEqual(
    socket.sent('join').map(({ ttl }) => ttl),
    [2, 10, 5, 2, 3600],
  );
  assert.deepEqual(runtime.warnings, [
    '/t: ttl must be 2 to 3600 seconds, not 1; using 2',
    '/t: ttl must be 2 to 3600 seconds, not 86400; using 3600',
  ]);
});

test('a wrong option throws with its bound', () => {
  const { controller } = joined();

  assert.throws(() => controller(), /path must be 1 to 128 .* not undefined/);
  assert.throws(() => controller({ path: '/a b' }), /visible ASCII/);
  assert.throws(() => controller.watch('x'.repeat(129)), /1 to 128/);
  assert.throws(() => controller({ path: '/a', id: 'é'.repeat(33) }), /id .* 64 bytes, not 66/);
  assert.throws(() => controller({ path: '/a', value: 'x'.repeat(513) }), /value .* 512 bytes/);
  assert.throws(() => controller({ path: '/a', ttl: '10s' }), /2 to 3600 seconds, not '10s'/);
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

  for (let i = 0; i < 8; i++) {
    runtime.advance(250);
    socket.permit();
  }

  assert.deepEqual(log, ['refresh v,a,7', 'ping v,a,7', 'refresh v,a,7', 'ping v,a,7']);
  assert.equal(socket.sent('ping').length, 9);
});

// Permits and pauses

test('a permit ends one second after its ping was sent, whatever is refused meanwhile', () => {
  const { candidate, runtime, socket, log } = joined();
  runtime.advance(200);
  elect(socket, '7');

  runtime.advance(799);
  socket.wait('no_quorum');
  assert.equal(candidate.isSelected(), true);

  runtime.advance(1);
  assert.equal(log.at(-1), 'deselect v,a,7');
  assert.equal(socket.destroyed, true);
});

for (const clock of ['monotonic', 'wall']) {
  test(`the ${clock} clock alone ends a permit, without any timer`, () => {
    const { candidate, runtime } = leading();

    runtime.clocks[clock] += 1000;

    assert.equal(candidate.isSelected(), false);
  });
}

test('a leader keeps its lock if a permit comes within 250 ms of each pause', () => {
  const { candidate, runtime, socket, log } = leading();

  for (const ms of [990, 5000, 5000]) {
    runtime.pause(ms);
    runtime.advance(249);
    socket.permit();
  }

  assert.deepEqual(log, []);
  assert.equal(candidate.isSelected(), true);
});

test('a leader gives up 250 ms after a pause', () => {
  const { runtime, log } = leading();

  runtime.pause(5000);
  runtime.advance(250);

  assert.deepEqual(log, ['deselect v,a,7']);
});

test('a second pause without a permit between earns no more time', () => {
  const { runtime, log } = leading();
  runtime.pause(5000);
  runtime.advance(0);

  runtime.pause(5000);
  runtime.advance(0);

  assert.deepEqual(log, ['deselect v,a,7']);
});

test('a permit that lay in the buffer selects nobody', () => {
  const { runtime, socket, log } = joined();

  runtime.pause(1000);
  elect(socket, '7');
  socket.emit('end');

  assert.deepEqual(log, ['change v,a,7']);
});

test('select waits for a new permit if fn has blocked the event loop', () => {
  const { runtime, socket, log } = joined(() => runtime.pause(1500));

  elect(socket, '7');
  runtime.advance(0);
  assert.equal(log.at(-1), 'fn v,a,7');

  socket.permit();
  assert.equal(log.at(-1), 'select v,a,7');
});

test('the answer to an older ping counts from that ping', () => {
  const { candidate, runtime, socket } = joined();
  socket.grant('7');

  runtime.advance(1000);
  socket.reply({ event: 'permit', n: 1 });

  assert.equal(candidate.isSelected(), false);
});

// Losses

test('a deposed leader rejoins, needs a new permit, and does not run fn again', () => {
  const { candidate, runtime, socket, log } = leading();

  socket.reply({ event: 'error', code: 'closed', message: 'drained' });
  runtime.advance(250);
  runtime.socket.grant('8');
  socket.permit();
  assert.equal(candidate.isSelected(), false);

  runtime.socket.permit();
  assert.deepEqual(log, ['deselect v,a,7', 'change v,a,8', 'select v,a,8']);
});

test('a loss without a listener ends the process, after the listeners of the others', () => {
  const { controller, candidate, socket, log } = leading();
  candidate.removeAllListeners('deselect');
  controller({ path: '/other' })
    .once('deselect', () => log.push('other'))
    .start();
  socket.grant('8');

  assert.throws(() => socket.emit('end'), /exit: lost \/db, and no "deselect" listener/);
  assert.deepEqual(log, ['other']);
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
