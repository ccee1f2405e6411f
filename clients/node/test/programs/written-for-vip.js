// For NodeElectionTest. Only the next line differs from a program for vip.
var vip = require('flip-client');

var controller = vip('127.0.0.1:4001,127.0.0.1:4002');

[1, 2, 3].forEach(function (n) {
  var service = controller(
    { path: '/vip', id: 'web' + n, value: 8000 + n, ttl: 60 },
    function (value, id) {
      console.log('fn', value, id);
    },
  );
  service.on('change', function (value, id) {
    if (id === service.localid()) {
      console.log('change', value, id);
    }
  });
  service.on('select', function (value, id) {
    console.log('select', value, id);
    service.stop();
  });
  service.start();
});
