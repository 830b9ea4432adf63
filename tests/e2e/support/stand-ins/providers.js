// A stand-in for each game dialect. See stand-in.js.
import { createHmac, generateKeyPairSync, randomBytes, verify } from 'node:crypto';

import { Refusal, StandIn } from './stand-in.js';

function demand(condition, status, body) {
  if (!condition) throw new Refusal(status, body);
}

const hmac = (digest, secret, text) => createHmac(digest, secret).update(text).digest('hex');
const isJsonPost = ({ method, headers }) => method === 'POST' && headers['content-type'] === 'application/json';

class Hub88 extends StandIn {
  operatorKeys = generateKeyPairSync('rsa', { modulusLength: 2048 });

  get settings() {
    const pem = this.operatorKeys.privateKey.export({ type: 'pkcs8', format: 'pem' });
    return { operator_id: 77, private_key: pem };
  }

  async answer(request) {
    const signature = Buffer.from(request.headers['x-hub88-signature'] ?? '', 'base64');
    const signed = verify('sha256', Buffer.from(request.body), this.operatorKeys.publicKey, signature);
    demand(signed && isJsonPost(request), 401, { error: 'Invalid signature' });
    const fields = JSON.parse(request.body);
    demand(fields.operator_id === 77, 401, { error: 'Unknown operator' });
    if (request.path === '/operator/generic/v2/game/list') {
      return [...this.games.map(Hub88.game), { ...Hub88.game('retired'), enabled: false }];
    }
    demand(request.path === '/operator/generic/v2/game/url', 404, { error: 'Not found' });
    demand(this.games.includes(fields.game_code), 400, { error: 'Unknown game' });
    const { user: player, token, currency } = fields;
    demand(currency === 'XXX' ? !player && !token : player && token, 400, { error: 'Bad user' });
    return { url: await this.accept(fields, player && { player, token, currency }) };
  }

  static game = (id) => ({
    game_code: id, name: `Game ${id}`, product: 'Studio', category: 'slots', enabled: true,
    platforms: ['GPL_DESKTOP', 'GPL_MOBILE'], demo_game_support: true, freebet_support: false,
    blocked_countries: ['US'], url_thumb: `https://127.0.0.1/${id}.png`, rtp: '96.10', volatility: null,
  });
}

class Evolution extends StandIn {
  settings = {
    casino_key: 'casino1',
    launch_token: randomBytes(12).toString('hex'),
    list_token: randomBytes(12).toString('hex'),
  };

  async answer(request) {
    const { casino_key: key, launch_token: token, list_token: password } = this.settings;
    const error = (code) => ({ errors: [{ code, message: `at ${request.path}` }] });
    if (request.path === `/api/lobby/v1/${key}/tablelist`) {
      demand(request.headers.authorization === `Basic ${btoa(`${key}:${password}`)}`, 401, {});
      return [{ data: this.games.map(Evolution.table) }];
    }
    demand(request.path === `/ua/v1/${key}/${token}` && isJsonPost(request), 401, error('G.2'));
    const fields = JSON.parse(request.body);
    const { id: player, currency, session, firstName, lastName } = fields.player;
    const { table, category } = fields.config.game;
    demand(fields.uuid && firstName && lastName && session.ip, 400, error('V.1'));
    demand(category || this.games.includes(table.id), 400, error('V.34'));
    const url = await this.accept(fields, { player, currency, token: session.id });
    return { entry: new URL(url).pathname, entryEmbedded: '/embedded' };
  }

  static table = (id) => ({
    'Table Name': `Game ${id}`, 'Table ID': `physical-${id}`, 'Direct Launch Table ID': id,
    'Game Type': 'Roulette', 'Bet Limit': { EUR: { symbol: '€', min: 0.2, max: 2000 } },
  });
}

class Slotegrator extends StandIn {
  settings = {};
  perPage = 50;

  #check({ headers }, fields) {
    const signed = ['X-Merchant-Id', 'X-Timestamp', 'X-Nonce'].map((name) => [name, headers[name.toLowerCase()]]);
    const all = new URLSearchParams([...fields, ...signed]);
    all.sort();
    const valid = headers['x-sign'] === hmac('sha1', this.client.secret, `${all}`.replaceAll('*', '%2A')) &&
      headers['x-merchant-id'] === this.client.merchant &&
      Math.abs(Date.now() / 1000 - headers['x-timestamp']) < 30;
    demand(valid, 401, { name: 'Unauthorized', message: 'Bad signature', code: 0, status: 401 });
  }

  async answer(request) {
    const form = request.method === 'GET' ? request.query : new URLSearchParams(request.body);
    this.#check(request, form);
    const fields = Object.fromEntries(form);
    if (request.path === '/games') {
      const items = this.games.slice((fields.page - 1) * this.perPage, fields.page * this.perPage);
      return { items: items.map(Slotegrator.game), _meta: { pageCount: Math.ceil(this.games.length / this.perPage) } };
    }
    demand(this.games.includes(fields.game_uuid), 404, { name: 'Not Found', status: 404 });
    if (request.path === '/games/lobby') {
      return { lobby: [{ lobbyData: `t=1&c=${fields.currency}`, name: 'Table 1', isOpen: true, limits: [] }] };
    }
    if (request.path === '/games/init-demo') return { url: await this.accept(fields) };
    const { player_id: player, currency, session_id: token } = fields;
    demand(request.path === '/games/init' && fields.player_name, 422, { name: 'Unprocessable entity' });
    return { url: await this.accept(fields, { player, currency, token }) };
  }

  static game = (id) => ({
    uuid: id, name: `Game ${id}`, image: `https://127.0.0.1/${id}.png`, type: 'slots',
    provider: 'Studio', has_lobby: 0, is_mobile: 1, has_freespins: 0,
  });
}

class Beexar extends StandIn {
  settings = { casino_id: 'casino1' };

  async answer(request) {
    const error = (code) => ({ code: 'invalid_argument', meta: { api_code: code } });
    if (request.path === '/api/v1/operator/games') {
      demand(request.query.get('operator') === 'casino1', 404, { status: 404, code: 'not_found' });
      return { games: this.games.map(Beexar.game) };
    }
    const signed = request.headers['x-request-sign'] === hmac('sha256', this.client.secret, request.body);
    demand(signed && isJsonPost(request), 403, error('403'));
    const fields = JSON.parse(request.body);
    demand(fields.casino_id === 'casino1', 400, error('404'));
    demand(this.games.includes(fields.game), 400, error('405'));
    if (request.path === '/api/v1/softswiss/launcher/demo') return { launch_url: await this.accept(fields) };
    demand(request.path === '/api/v1/softswiss/launcher/real', 404, error('400'));
    const { id: player, currency } = fields.account;
    return { launch_url: await this.accept(fields, { player, currency }) };
  }

  static game = (id) => ({
    identifier: id, title: `Game ${id}`, category: 'slots', payout: 96.1, has_freespins: false,
    demo_available: true, thumbnail: `https://127.0.0.1/${id}.png`,
    restrictions: { default: { blacklist: ['US'] } },
  });
}

class QTech extends StandIn {
  settings = { launch_user: 'api_casino1', launch_password: `${randomBytes(12).toString('hex')}&+%` };
  /** The access tokens that have not lapsed. */
  tokens = new Set();
  perPage = 500;

  #logIn({ query }) {
    demand(query.get('grant_type') === 'password' && query.get('response_type') === 'token', 422, { code: 'VALIDATION_ERROR' });
    const { launch_user: user, launch_password: password } = this.settings;
    demand(query.get('username') === user && query.get('password') === password, 401, { code: 'LOGIN_FAILED' });
    const token = randomBytes(16).toString('hex');
    this.tokens.add(token);
    return { access_token: token, expires_in: 21_600_000 };
  }

  #list({ query }) {
    const first = query.has('cursor') ? this.games.indexOf(query.get('cursor').replace('Game ', '')) : 0;
    const next = this.games[first + this.perPage];
    const links = next && [{ href: `/v2/games?cursor=Game+${next}`, method: 'GET', rel: 'next', name: 'Next' }];
    return { totalCount: `${this.games.length}`, items: this.games.slice(first, first + this.perPage).map(QTech.game), links };
  }

  async answer(request) {
    if (request.path === '/v1/auth/token') return this.#logIn(request);
    demand(this.tokens.has(request.headers.authorization?.replace(/^Bearer /, '')), 401, { code: 'INVALID_TOKEN' });
    if (request.path === '/v2/games') return this.#list(request);
    const game = decodeURIComponent(request.path.match(/^\/v1\/games\/([^/]+)\/launch-url$/)?.[1]);
    demand(this.games.includes(game), 404, { code: 'GAME_NOT_FOUND' });
    demand(isJsonPost(request), 400, { code: 'INVALID_FORMAT' });
    const fields = JSON.parse(request.body);
    const { playerId: player, walletSessionId: token, walletCurrency, currency, mode } = fields;
    const complete = /^[a-z]{2}_[A-Z]{2}$/.test(fields.lang) && currency && ['desktop', 'mobile'].includes(fields.device) &&
      (mode === 'demo' || (mode === 'real' && token && fields.country && player.length <= 34));
    demand(complete, 422, { code: 'VALIDATION_ERROR' });
    return { url: await this.accept(fields, player && { player, token, currency: walletCurrency ?? currency }) };
  }

  static game = (id) => ({
    id, name: `Game ${id}`, provider: { id: 'ST', name: 'Studio' }, category: 'CASINO/SLOT/5REEL', rtp: 96.12,
    supportedDevices: ['DESKTOP', 'MOBILE'], demoSupport: true, freeRoundSupport: false,
    images: [{ type: 'banner', url: 'https://127.0.0.1/banner.png' }, { type: 'logo-square', url: `https://127.0.0.1/${id}.png` }],
  });
}

export const STAND_INS = { hub88: Hub88, evolution: Evolution, slotegrator: Slotegrator, beexar: Beexar, qtech: QTech };
