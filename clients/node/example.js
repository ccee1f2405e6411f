'use strict';

// Start this program twice, and end the one that leads: node example.js NAME
const vip = require('flip-client');

const candidate = vip()({ path: '/example', id: process.argv[2] });
let timer;

candidate.on('change', (value, id) => console.log(`the leader is ${id}`));

candidate.on('select', (value, id, token) => {
  console.log(`selected with token ${token}`);
  timer = setInterval(() => {
    // After a pause, this timer may run before `deselect` does.
    if (candidate.isSelected()) {
      console.log(`working with token ${token}`);
    }
  }, 1000);
});

candidate.on('deselect', () => {
  clearInterval(timer);
  console.log('deselected');
});

process.once('SIGINT', () => candidate.stop());
process.once('SIGTERM', () => candidate.stop());
candidate.start();
