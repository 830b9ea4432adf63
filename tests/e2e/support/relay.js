// An endpoint in front of a node, with which a test interrupts florinctl at a chosen request.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { buffer } from 'node:stream/consumers';

import { send } from './http.js';

/**
 * Resolves to { url, close }. `handle(request, forward)` resolves to the { status, bytes } that the
 * client gets, and `forward()` resolves to the node's.
 */
export async function startRelay(node, handle) {
  const server = createServer(async (request, response) => {
    const { method, url, headers } = request;
    try {
      const body = await buffer(request);
      const { status, bytes } = await handle(request, () => send(node.url, method, url, { headers, body }));
      response.writeHead(status, { 'content-type': 'application/json' }).end(bytes);
    } catch (error) {
      if (error.code !== 'ECONNRESET') throw error; // the client may have been killed
    }
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return { url: `http://127.0.0.1:${server.address().port}`, close: () => server.close().closeAllConnections() };
}
