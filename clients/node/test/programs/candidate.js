'use strict';

// For NodeElectionTest: candidate.js PATH TTL [--no-deselect]
const vip = require('flip-client');

const [path, ttl, option] = process.argv.slice(2);
const candidate = vip()({ path, ttl });

candidate.on('select', (value, id, token) => console.log(`selected with token ${token}`));
candidate.on('wait', (reason) => console.log(`wait ${reason}`));
if (option !== '--no-deselect') {
  candidate.on('deselect', () => console.log('deselected'));
}
candidate.start(() => console.log('joined'));

process.once('SIGCONT', () => {
  const poller = setInterval(() => {
    if (candidate.isSelected()) {
      console.log(`resumed with token ${candidate.token()}`);
      clearInterval(poller);
    }
  }, 10);
});
