// Bets that are built and signed before the clock starts, and then written to bare sockets.
export const PLAYERS = 100;

function onWire({ path, headers }, body) {
  const length = Buffer.byteLength(body);
  const all = { host: 'florin', 'content-type': 'application/json', 'content-length': length, ...headers };
  const lines = Object.entries(all).map(([name, value]) => `${name}: ${value}\r\n`);
  return Buffer.from(`POST ${path} HTTP/1.1\r\n${lines.join('')}\r\n${body}`);
}

async function launchAll(cluster, provider) {
  const wallets = [];
  for (let i = 0; i < PLAYERS; i++) {
    const body = { player: `p${i}`, currency: 'EUR', provider, game: 'slot' };
    const { token, id } = await cluster.ok('platform', 'POST', '/v1/sessions', body);
    wallets.push({ ...body, token, session: id });
  }
  return wallets;
}

export async function nativeWorkload(cluster, provider = 'demo', key = cluster.keys.provider) {
  const head = { path: '/v1/bets', headers: { authorization: `Bearer ${key}` } };
  const request = ({ player, currency, game, session }, id) =>
    onWire(head, JSON.stringify({ id, player, currency, amount: '0.01', round: id, game, session }));
  const accepted = ({ replayed }) => replayed === false;
  return { name: '/v1/bets', wallets: await launchAll(cluster, provider), request, accepted, samples: [] };
}

export async function dialectWorkload(cluster, [name, { Client, bet, accepted }], policies) {
  const client = await new Client(cluster).create({ deadline_ms: 5000 }, policies);
  // The client signs its request, which is captured instead of sent.
  const request = (wallet, id) =>
    new Promise((resolve) => {
      client.post = (route, fields) => {
        const body = client.encode(fields);
        resolve(onWire(client.sign(route, body), body));
        return new Promise(() => {});
      };
      bet(client, wallet, id, 1);
    });
  return { name, wallets: await launchAll(cluster, client.id), request, accepted, samples: [] };
}

/** Sends requests from the shared list, one at a time, and collects the response bodies and latencies. */
export function drain(socket, requests, bodies, timesMs = []) {
  return new Promise((resolve, reject) => {
    const next = () => (requests.length > 0 ? socket.write(requests.pop()) : resolve());
    let [received, sentAt] = ['', performance.now()];
    socket.on('error', reject).on('end', () => reject(new Error('a node closed the connection')));
    socket.setEncoding('latin1').on('data', (chunk) => {
      received += chunk;
      const start = received.indexOf('\r\n\r\n') + 4;
      if (start < 4 || received.length < start + Number(/content-length: (\d+)/i.exec(received)[1])) return;
      bodies.push(received.slice(start));
      timesMs.push(performance.now() - sentAt);
      [received, sentAt] = ['', performance.now()];
      next();
    });
    next();
  });
}
