'use strict';

// For NodeElectionTest: candidate.js PATH TTL [--no-deselect | --stop-until-hup]
const { once } = require('node:events');
const vip = require('flip-client');

const [path, ttl, option] = process.argv.slice(2);
const candidate = vip()({ path, ttl, grace: 600 });
let leaderToken;

candidate.on('change', (value, id, token) => (leaderToken = token));
candidate.on('select', (value, id, token) => console.log(`selected with token ${token}`));
candidate.on('wait', (reason) => console.log(`wait ${reason}`));
if (option === '--stop-until-hup') {
  candidate.on('deselect', () => once(process, 'SIGHUP'));
}
if (option !== '--no-deselect') {
  candidate.on('deselect', () => console.log('deselected'));
}
candidate.start(() => console.log(`joined under ${leaderToken}`));

process.once('SIGTERM', () => candidate.stop());
process.once('SIGCONT', () => {
  const poller = setInterval(() => {
    if (candidate.isSelected()) {
      console.log(`resumed with token ${candidate.token()}`);
      clearInterval(poller);
    }
  }, 10);
});
