// The page. It talks only to server.js, and shows the calls that the server made for it.
/** @import {Attempt, Schemas} from 'florin-client' */

const ACTIONS_SHOWN = 20;

/** @param {string} id */
const $ = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

/**
 * @param {string} tag
 * @param {string} className
 * @param {(Node | string)[]} children
 */
function h(tag, className, ...children) {
  const element = Object.assign(document.createElement(tag), { className });
  element.append(...children);
  return element;
}

/** @param {Attempt & {node: number}} call */
function callView({ method, target, node, status, elapsedMs, body, result }) {
  const text = [body, result].filter(Boolean).map((part) => JSON.stringify(part, null, 2));
  return h('details', '',
    h('summary', '',
      h('code', '', `${method} ${target.split('?')[0]}`),
      h('span', status && status < 300 ? 'good' : 'bad', String(status ?? 'no answer')),
      h('span', 'muted', `node ${node}`),
      h('span', 'muted', `${Math.round(elapsedMs)} ms`)),
    h('pre', '', text.join('\n\n')));
}

/**
 * @param {string} path
 * @param {object} [body]
 * @param {string} [title] Lists the action's calls under it.
 * @returns {Promise<any>} With `error` if it failed, and `final` if a repeat would fail too.
 */
async function send(path, body = {}, title = '') {
  const reply = await fetch(path, { method: 'POST', body: JSON.stringify(body) })
    .then((response) => response.json())
    .catch(() => ({ error: 'The lobby is not running. Start it with make play.' }));
  if (title && reply.calls?.length) {
    $('calls').prepend(h('div', '', h('h3', '', title), ...reply.calls.map(callView)));
    $('calls').children[ACTIONS_SHOWN]?.remove();
  }
  if (title && reply.error) $('result').textContent = reply.error;
  return reply;
}

/**
 * @param {string} id
 * @param {(fields: FormData) => Promise<void>} action Runs once at a time. `choice` is the button.
 */
function onSubmit(id, action) {
  const form = /** @type {HTMLFormElement} */ ($(id));
  form.addEventListener('submit', async (event) => {
    event.preventDefault();
    if (form.ariaBusy) return;
    const fields = new FormData(form);
    fields.set('choice', event.submitter?.getAttribute('value') ?? '');
    form.ariaBusy = 'true';
    await action(fields).finally(() => (form.ariaBusy = null));
  });
}

/** @param {Schemas['Entry']} entry */
function entryRow({ seq, type, amount, postings: [posting] }) {
  const cells = [String(seq), type, posting?.debit ?? '', posting?.credit ?? '', amount];
  return h('tr', '', ...cells.map((cell) => h('td', '', cell)));
}

let token = '';
/** @type {{round: string, stake: unknown, high: boolean} | undefined} Kept until its outcome is known. */
let unfinished;

onSubmit('sign-in', async (fields) => {
  const reply = await send('/sign-in', { name: fields.get('name') }, 'Sign-in');
  if (reply.error) return;
  token = reply.token;
  $('player').textContent = reply.player;
  $('balance').textContent = reply.balance;
  $('result').textContent = 'Choose a stake, then low or high.';
  $('sign-in').hidden = true;
  $('game').hidden = false;
  $('game').querySelector('button')?.focus();
});

onSubmit('game', async (fields) => {
  const round = crypto.randomUUID().slice(-12);
  unfinished ??= { round, stake: fields.get('stake'), high: fields.get('choice') === 'high' };
  $('result').textContent = 'Rolling…';
  const title = `${unfinished.stake} PLAY on ${unfinished.high ? 'high' : 'low'}`;
  const reply = await send('/roll', { token, ...unfinished }, title);
  if (!reply.error || reply.final) unfinished = undefined;
  else $('result').append(' Press either button to finish this round.');
  if (reply.error) return;
  $('die').dataset.face = reply.die;
  $('die').ariaLabel = `A die showing ${reply.die}`;
  $('result').textContent = `It is a ${reply.die}. ${reply.won ? `You win ${reply.paid}.` : 'You lose.'}`;
  $('balance').textContent = reply.balance;
  $('entries').replaceChildren(...reply.entries.map(entryRow));
});

$('kill').onclick = () => send('/kill-leader', {}, 'Stop');
$('restart').onclick = () => send('/restart', {}, 'Start');

for (let shown; ; await new Promise((resolve) => setTimeout(resolve, 300))) {
  /** @type {{nodes?: string[]}} */
  const { nodes = ['unknown', 'unknown', 'unknown'] } = await send('/nodes');
  if (shown === (shown = nodes.join())) continue;
  $('nodes').replaceChildren(...nodes.map((state, i) => h('li', state, h('b', '', `Node ${i + 1}`), ` ${state}`)));
  $('kill').hidden = nodes.includes('down');
  $('restart').hidden = !nodes.includes('down');
}
