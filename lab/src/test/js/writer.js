// A program that writes to PostgreSQL while it leads. ElectionWriter.java is its twin, and describes the arguments.
// Under `flip elect` it leads for as long as it lives. Otherwise it uses the Node client.
'use strict';

const { spawn } = require('node:child_process');
const fs = require('node:fs');
const vip = require('../../../../clients/node');

const PERIOD_MILLIS = 20;

const [id, journal, pauseRequest, ttl, psql, ...psqlOptions] = process.argv.slice(2);
const database = spawn(psql, psqlOptions, { stdio: ['pipe', 'ignore', 'inherit'] }).stdin;

function work(currentToken) {
    const before = process.hrtime.bigint();
    const token = currentToken();
    const after = process.hrtime.bigint();
    if (!token) return;
    fs.appendFileSync(journal, `${id} ${token} ${before} ${after}\n`);
    if (fs.existsSync(pauseRequest)) {
        fs.unlinkSync(pauseRequest);
        process.kill(process.pid, 'SIGSTOP');
    }
    database.write(`CALL fenced_write(${token}, '${id}');\n`);
}

if (process.env.FLIP_TOKEN) {
    setInterval(work, PERIOD_MILLIS, () => process.env.FLIP_TOKEN);
} else {
    const candidate = vip()({ path: '/db', id, ttl: Number(ttl) });
    candidate.on('deselect', () => console.log('deselected'));
    candidate.start();
    const timer = setInterval(work, PERIOD_MILLIS, () => candidate.isSelected() && candidate.token());
    process.on('SIGTERM', () => {
        clearInterval(timer);
        database.end();
        candidate.stop();
    });
}
