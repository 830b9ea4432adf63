// Single bets by random players. Each opens a round that is never settled.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { connect } from 'node:net';

export function randomBet(players) {
  const id = randomUUID();
  const n = Math.floor(Math.random() * players);
  return { id, player: `p${n}`, currency: 'EUR', amount: '1', round: id, game: `g${n % 200}` };
}

function betRequest(key, players) {
  const body = JSON.stringify(randomBet(players));
  return (
    `POST /v1/bets HTTP/1.1\r\nHost: florin\r\nAuthorization: Bearer ${key}\r\n` +
    `Content-Type: application/json\r\nContent-Length: ${body.length}\r\n\r\n${body}`
  );
}

/**
 * Bets on one connection until `budget.done` reaches `budget.bets`. `accepted` gets each response
 * with status 200. Raw sockets keep the client cheap, so that the nodes batch as under real load.
 */
export async function sendBets(node, budget, accepted = () => {}) {
  const socket = connect(node.port, '127.0.0.1').setEncoding('latin1');
  const send = () => socket.write(betRequest(node.cluster.keys.provider, budget.players));
  let response = '';
  send();
  for await (const chunk of socket) {
    response += chunk;
    if (!response.trimEnd().endsWith('}')) continue;
    assert.match(response, /^HTTP\/1.1 (200|503|504)/);
    if (response.startsWith('HTTP/1.1 200')) {
      budget.done++;
      accepted(response);
    }
    if (budget.done >= budget.bets) break;
    response = '';
    send();
  }
}
