// A heavy load, in its own process so that it does not delay the measured client's event loop.
// The parent sends { kind, options, limitS } and gets a reply once the load is under way.
// The reply to its second message holds the counts, and ends this process.
import { randomBytes, randomInt } from 'node:crypto';
import { once } from 'node:events';
import { Agent } from 'node:http';
import net from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import tls from 'node:tls';

import { call } from './client.js';

const RETRY_PAUSE_MS = 50;
const BURST_PAUSE_MS = 2000;
const CONNECT_LIMIT_MS = 10_000;

/** @typedef {(what: string | number, by?: number) => void} Count */
/** @typedef {{ ports: number[], key: string, players: string[], connections: number }} Bettors */

/** @type {(id: string, player: string) => object} */
const bet = (id, player) => ({ id, player, currency: 'EUR', amount: '0.00001' });
const newId = () => randomBytes(8).toString('hex');

/**
 * Each connection sends one bet after another, and retries a refused one. Raw sockets cost a
 * fraction of Node's HTTP client.
 * @param {Bettors} options
 * @param {Count} count
 */
function singles({ ports, key, players, connections }, count) {
  const prefix = newId();
  let sent = 0;
  const newRequest = () => {
    const body = JSON.stringify(bet(`${prefix}-${sent++}`, players[sent % players.length]));
    return (
      `POST /v1/bets HTTP/1.1\r\nHost: florin\r\nAuthorization: Bearer ${key}\r\n` +
      `Content-Type: application/json\r\nContent-Length: ${body.length}\r\n\r\n${body}`
    );
  };
  const open = (port) => {
    const socket = net.connect(port, '127.0.0.1').setEncoding('latin1');
    let request = newRequest();
    let response = '';
    socket.on('error', (error) => count(error.code));
    socket.on('close', () => setTimeout(open, RETRY_PAUSE_MS, port));
    socket.on('data', (text) => {
      response += text;
      if (!response.trimEnd().endsWith('}')) return;
      const status = response.slice(9, 12);
      response = '';
      count(status);
      if (status === '200') socket.write((request = newRequest()));
      else setTimeout(() => socket.writable && socket.write(request), RETRY_PAUSE_MS);
    });
    socket.write(request);
  };
  for (let i = 0; i < connections; i++) open(ports[i % ports.length]);
}

/** Each connection sends one batch after another. @param {Bettors & { size: number }} options @param {Count} count */
function batches({ ports, key, players, connections, size }, count) {
  const transactions = Array.from({ length: size }, (_, i) => ({ type: 'bet', ...bet(`${i}-@`, players[randomInt(players.length)]) }));
  const pieces = JSON.stringify({ transactions }).split('@');
  const agent = new Agent({ keepAlive: true });
  const send = async (url) => {
    const status = await call({ url, agent }, '/v1/batches', { key, body: pieces.join(newId()), deadlineMs: 30_000 });
    count(status);
    // A refused batch has cost its sender and the node most of a megabyte.
    setTimeout(send, status === 200 ? 0 : 10 * RETRY_PAUSE_MS, url);
  };
  for (let i = 0; i < connections; i++) send(`http://127.0.0.1:${ports[i % ports.length]}`);
}

/** Resolves to the socket when the handshake has ended in any way. @param {object} options @param {Count} count */
function handshake(options, count) {
  return new Promise((resolve) => {
    const socket = tls.connect({ host: '127.0.0.1', ...options });
    const timer = setTimeout(() => socket.destroy(new Error('late')), CONNECT_LIMIT_MS);
    const end = (result) => {
      clearTimeout(timer);
      count(result);
      resolve(socket);
    };
    socket.on('secureConnect', () => end('handshakes')).on('error', (error) => end(error.code ?? error.message));
  });
}

/** Bursts of full handshakes. @param {{ port: number, ca: string, connections: number }} options @param {Count} count */
function handshakes({ port, ca, connections }, count) {
  const secureContext = tls.createSecureContext({ ca });
  const burst = async () => {
    count('bursts');
    const sockets = await Promise.all(Array.from({ length: connections }, () => handshake({ port, secureContext }, count)));
    for (const socket of sockets) socket.destroy();
    setTimeout(burst, BURST_PAUSE_MS);
  };
  setTimeout(burst, 500);
}

/**
 * Connections to HAProxy that make one request and then stay idle, from 20 loopback addresses.
 * To be cheap, they resume a TLS 1.2 session and ask for a path that the proxy answers itself.
 * @param {{ port: number, ca: string, connections: number }} options
 * @param {Count} count
 */
async function idle({ port, ca, connections }, count) {
  const ADDRESSES = 20;
  const secureContext = tls.createSecureContext({ ca, maxVersion: 'TLSv1.2' });
  const until = performance.now() + 45_000; // the proxy closes a connection that is idle for 60 s
  const openFrom = async (localAddress) => {
    let session;
    for (let i = 0; i < connections / ADDRESSES && performance.now() < until; i++) {
      const socket = await handshake({ port, secureContext, localAddress, session }, count);
      if (socket.destroyed) return;
      session = socket.getSession();
      count('open');
      socket.on('close', () => count('open', -1)).resume();
      socket.write('GET /metrics HTTP/1.1\r\nHost: florin\r\n\r\n');
    }
  };
  await Promise.all(Array.from({ length: ADDRESSES }, (_, i) => openFrom(`127.0.1.${i + 1}`)));
  await sleep(500);
}

// The loads repeat until this process ends: with its parent, on request, or at its time limit.
process.on('disconnect', () => process.exit(1));
const [{ kind, options, limitS }] = await once(process, 'message');
setTimeout(() => process.exit(1), 1000 * limitS);
const counts = {};
await { singles, batches, handshakes, idle }[kind](options, (what, by = 1) => (counts[what] = (counts[what] ?? 0) + by));
process.once('message', () => process.send(counts, () => setTimeout(() => process.exit(0), 50)));
process.send('started');
