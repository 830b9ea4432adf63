// A game provider that knows every host. It appends "ID PLAYER TIME_MS" to LOG for each acknowledged
// bet. With `resend`, it instead sends again the bets of LOG from a minute before TIME. With
// `watch`, it bets at every host at once, and dates the file served-HOST to the last bet served there.
//
//   node tests/deployment/bets.js DIR [resend TIME | watch]
//
// DIR has ca.crt, studio.key, hosts, players and LOG, which is named acknowledged.
import { randomUUID } from 'node:crypto';
import { appendFileSync, readFileSync, utimesSync } from 'node:fs';
import { Agent, request } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

const [dir, mode] = process.argv.slice(2);
const read = (name) => readFileSync(join(dir, name), 'utf8').trim();
const agent = new Agent({ keepAlive: process.env.CONNECTION !== 'close', ca: read('ca.crt'), servername: 'florin.example' });
const headers = { authorization: `Bearer ${read('studio.key')}`, 'content-type': 'application/json' };
const GIVE_UP_MS = 300_000;
let turn = 0;

const post = (host, body) =>
  new Promise((resolve) => {
    const options = { method: 'POST', agent, headers, signal: AbortSignal.timeout(2000) };
    const failed = (error) => resolve({ status: /CERT|VERIFY/.test(error.code) ? 0 : 504, body: error.message });
    request(`https://${host}:8443/v1/bets`, options, (response) =>
      text(response).then((body) => resolve({ status: response.statusCode, body }), failed),
    )
      .on('error', failed)
      .end(JSON.stringify(body));
  });

async function bet(id, player) {
  for (const end = Date.now() + GIVE_UP_MS; ; turn++) {
    const hosts = read('hosts').split(/\s+/);
    const host = hosts[turn % hosts.length];
    const { status, body } = await post(host, { id, player, currency: 'EUR', amount: '0.01' });
    if (status === 200 || status === 201) return;
    if (![503, 504].includes(status) || Date.now() > end) throw new Error(`${id} at ${host}: ${status} ${body}`);
    await sleep(50);
  }
}

async function watch(host) {
  const [player, mark] = [read('players'), join(dir, `served-${host}`)];
  for (; ; await sleep(300)) {
    const [id, sentAt] = [`bet-${randomUUID()}`, new Date()];
    const { status, body } = await post(host, { id, player, currency: 'EUR', amount: '0.01' });
    if (status === 503 || status === 504) continue;
    if (status !== 200) throw new Error(`${id} at ${host}: ${status} ${body}`);
    appendFileSync(join(dir, 'acknowledged'), `${id} ${player} ${Date.now()}\n`);
    appendFileSync(mark, '');
    utimesSync(mark, sentAt, sentAt);
  }
}

if (mode === 'watch') {
  await Promise.all(read('hosts').split(/\s+/).map(watch));
} else if (mode === 'resend') {
  const since = Date.parse(process.argv[4]) - 60_000;
  for (const [id, player, time] of read('acknowledged').split('\n').map((line) => line.split(' '))) {
    if (Number(time) >= since) await bet(id, player);
  }
} else {
  for (let n = 0; ; n++) {
    const players = read('players').split(/\s+/);
    const [id, player] = [`bet-${randomUUID()}`, players[n % players.length]];
    await bet(id, player);
    appendFileSync(join(dir, 'acknowledged'), `${id} ${player} ${Date.now()}\n`);
    if (n % 25 === 0) turn++;
    await sleep(200);
  }
}
