// A stand-in for a provider's API. It changes a real route, so run it as root on the router of a test network.
//
//   GET /addresses/192.0.2.50   returns the server that the address is routed to
//   PUT /addresses/192.0.2.50   routes the address to the server in the body
//   PUT /failures               refuses as many of the next assignments as the body says
const { execFileSync } = require('node:child_process');
const { createServer } = require('node:http');
const { text } = require('node:stream/consumers');

const ADDRESS = '192.0.2.50';
const SERVERS = new Map([['web1', '10.0.1.1'], ['web2', '10.0.2.1']]);
let target = 'nobody';
let failures = 0;

function assign(server) {
  if (!SERVERS.has(server)) return [400, 'unknown server'];
  if (failures > 0) {
    failures--;
    return [503, 'try again'];
  }
  execFileSync('ip', ['route', 'replace', ADDRESS, 'via', SERVERS.get(server)]);
  target = server;
  return [204];
}

async function answer(request) {
  if (request.headers.authorization !== 'Bearer example-token') return [401, 'wrong token'];
  switch (`${request.method} ${request.url}`) {
    case `GET /addresses/${ADDRESS}`:
      return [200, target];
    case `PUT /addresses/${ADDRESS}`:
      return assign(await text(request));
    case 'PUT /failures':
      failures = Number(await text(request));
      return [204];
    default:
      return [404, 'unknown path'];
  }
}

createServer(async (request, response) => {
  const [status, body] = await answer(request).catch((error) => [500, error.message]);
  response.writeHead(status).end(body);
}).listen(8080, '10.0.3.254');
