// Candidates for bin/bench elections: node candidate.js TTL PATHS short|longest
// Prints "sees" for the first leader of each path, "leads INDEX" for each lock, and "lost" for each loss. Leaves on SIGTERM.
'use strict';

const vip = require('../../../../clients/node');

const [ttl, paths, size] = process.argv.slice(2);
const field = (text, maxLength) => (size === 'longest' ? text.padEnd(maxLength, 'x') : text);
const controller = vip();

const candidates = Array.from({ length: Number(paths) }, (_, index) => {
    const id = `${process.pid}-${index}`;
    const options = { path: field(`/bench/${index}`, 128), id: field(id, 64), value: field(id, 512), ttl };
    const candidate = controller(options);
    candidate.once('change', () => console.log('sees'));
    candidate.on('select', () => console.log(`leads ${index}`));
    candidate.on('deselect', () => console.log('lost'));
    candidate.start();
    return candidate;
});

process.on('SIGTERM', () => candidates.forEach((candidate) => candidate.stop()));
