'use strict';

const { createController } = require('./lib/controller');
const runtime = require('./lib/runtime');

/** Returns a controller. index.d.ts describes the API. */
module.exports = function vip(connection) {
  return createController(connection, runtime);
};
