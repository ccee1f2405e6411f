// Floods an election socket beyond each limit of docs/reference/elections.md. Prints "limit" when a join is first refused.
'use strict';

const net = require('node:net');

const CONNECTIONS = 260;
const REFS_PER_CONNECTION = 5;
const DEAF_CONNECTIONS = 16;
const PERIOD_MILLIS = 250; // With three lines each, all connections offer 3,000 lines a second.
const RECONNECT_MILLIS = 1000;
const LINE_BYTES = 4096;

let limitReached = false;

const line = (request) => `${JSON.stringify(request).padEnd(LINE_BYTES - 1)}\n`;

function reportLimit(bytes) {
    if (!limitReached && bytes.includes('"limit"')) {
        limitReached = true;
        console.log('limit');
    }
}

function flood(index) {
    const socket = net.connect(process.env.FLIP_ELECT_SOCKET);
    let ref = 0;
    const join = () => {
        ref++;
        const path = `/flood/${index}/${ref % REFS_PER_CONNECTION}`.padEnd(128, 'x');
        return line({ op: 'join', ref, path, id: 'i'.repeat(64), value: 'v'.repeat(512), ttl: 2 });
    };
    while (ref < REFS_PER_CONNECTION) socket.write(join());

    const timer = setInterval(() => {
        if (socket.writableNeedDrain) return;
        socket.write(line({ op: 'leave', ref: ref - REFS_PER_CONNECTION + 1 }) + join() + line({ op: 'ping', n: ref }));
    }, PERIOD_MILLIS);
    if (index >= DEAF_CONNECTIONS) socket.on('data', reportLimit);
    socket.on('error', () => socket.destroy()); // The agent resets connections that it refuses.
    socket.on('close', () => {
        clearInterval(timer);
        setTimeout(flood, RECONNECT_MILLIS, index);
    });
}

for (let index = 0; index < CONNECTIONS; index++) {
    setTimeout(flood, (index * RECONNECT_MILLIS) / CONNECTIONS, index);
}
