// The versions of a play that staff have voided and the provider has continued, side by side.
//
// Each version's figures are the ledger's preview of that choice.
/** @import {Effect, Entry, Forecast, Params, Row} from '../lib/types.js' */
import { resolveCall, takeVersion } from '../actions/exceptions.js';
import { sum } from '../lib/amount.js';
import { ApiError, get, path, request } from '../lib/api.js';
import { div, h } from '../lib/dom.js';
import { VERSIONS, readNamedRow } from '../lib/exceptions.js';
import { VERSION_ERRORS } from '../lib/problems.js';
import { previewResult } from '../lib/result.js';
import { owner, roundOf } from '../lib/round.js';
import { href, pageSignal } from '../lib/router.js';
import { can, session } from '../lib/session.js';
import { readViewed } from '../lib/view.js';
import { staffButton } from '../ui/access.js';
import { fundsTables } from '../ui/effects.js';
import { timeline } from '../ui/entries.js';
import { idLink, playerLink, roundLink } from '../ui/links.js';
import { load } from '../ui/load.js';
import { card, facts, fold, money, notice, pageHeader } from '../ui/widgets.js';
import { pendingApprovals } from './approvals.js';

/** The refusals of a row that is no longer open. */
const ENDED = ['already_resolved', 'stale'];

/** @typedef {{effects?: Effect[], refusal?: string, hasEnded?: boolean}} Outlook Empty if the reader may not ask. */

/**
 * @param {Row} row
 * @param {string} version
 * @returns {Promise<Outlook>}
 */
async function readOutlook(row, version) {
  if (!can('support') || session()?.scopes?.includes('disputes') === false) return {};
  const call = resolveCall(row, { version, reason: 'Preview' });
  try {
    /** @type {Forecast} */
    const { effects } = await request({ ...call, body: { ...call.body, dry_run: true }, signal: pageSignal() });
    return { effects, hasEnded: effects?.length === 0 };
  } catch (error) {
    if (!(error instanceof ApiError && [409, 422].includes(error.status))) throw error;
    const { code = '' } = error.problem;
    return { refusal: VERSION_ERRORS[code] ?? error.message, hasEnded: ENDED.includes(code) };
  }
}

/**
 * What has happened around the row's entry: in the round of its bet or its own, or else to that bet.
 * @param {Row} row
 * @returns {Promise<{entries: Entry[], round?: string, isCut: boolean}>}
 */
async function readStory(row) {
  const lookUp = (/** @type {string} */ id) => get(path`/transactions/${id}`, { provider: row.provider, player: row.player });
  /** @type {Entry} */
  const found = await lookUp(row.id);
  const own = found.transactions?.[0] ?? found;
  /** @type {Entry} */
  const entry = own.type === 'rollback' && own.original ? await lookUp(own.original) : own;
  /** @type {Entry | undefined} */
  const bet = entry.bet ? await lookUp(entry.bet).catch(() => undefined) : undefined;
  const name = bet?.round ?? entry.round;
  const round = await roundOf({ ...entry, ...owner(entry), round: name });
  const all = [entry, bet ?? [], entry.related ?? [], bet?.related ?? [], round?.transactions ?? [], round?.wins_elsewhere ?? []].flat();
  const entries = [...new Map(all.map((each) => [each.seq, each])).values()].sort((a, b) => a.seq - b.seq);
  return { entries, round: name, isCut: Boolean(name) && round?.next !== null };
}

/** @param {Params} params */
async function readPlay({ id, provider, player, seq }) {
  // An approver's request names no provider.
  const named = provider ? undefined : await readNamedRow({ player, resolves: Number(seq), resolves_id: id });
  const row = { kind: 'after_void', id, player, seq, provider: provider ?? named?.provider };
  if (!row.provider) return { row, outlooks: [{ hasEnded: true }] };
  const story = await readViewed(() => readStory(row), () => player);
  return { row, story, outlooks: await Promise.all(Object.keys(VERSIONS).map((version) => readOutlook(row, version))) };
}

/**
 * @param {Row} row
 * @param {string} version
 * @param {Outlook} outlook
 * @param {string} next
 */
function versionCard(row, version, { effects = [], refusal }, next) {
  const { name, effect } = VERSIONS[version];
  return card(name, div('version',
    effects.map(({ before, available, currency }) => div({ role: 'group', 'aria-label': `${name} leaves` },
      div('stat-name', 'Available afterwards'), div('stat-value', money(sum([before.available, available]), currency)))),
    h('p', 'muted', effect),
    effects.length > 0 && h('p', {}, previewResult(effects, version !== 'casino')),
    fundsTables(effects),
    refusal ? notice('warn', refusal) : staffButton('disputes', `Take ${name.toLowerCase()}`, () => takeVersion(row, version, next))));
}

/** @param {Awaited<ReturnType<typeof readPlay>>} found */
function render({ row, story, outlooks }) {
  const { player, provider } = row;
  const next = story?.round ? href('round', { id: story.round, provider, player }) : href('player', { id: player });
  const [ofProvider, ofCasino, ofBoth] = Object.keys(VERSIONS).map((version, i) => versionCard(row, version, outlooks[i] ?? {}, next));
  const isAsked = outlooks.some((outlook) => Object.keys(outlook).length > 0);
  return [
    pageHeader(`Voided play of ${player}`, { above: h('a', { href: href('attention', { queue: 'voided-plays' }) }, 'Voided plays') }),
    pendingApprovals(player),
    outlooks.some(({ hasEnded }) => hasEnded)
      ? notice('info', 'This play has been decided, or has changed since.',
        h('a', { href: href('exceptions', { player }) }, 'Open exceptions'))
      : [
        h('p', {}, 'The provider has gone on with this play after staff voided a part of it. Read the provider’s game log, and take one version.'),
        !isAsked && notice('info', 'Only staff who may decide disputes see the balance that each version leaves.'),
        div('versions', ofProvider, ofCasino),
        div('rare-version', fold('The provider has used this round for another game', ofBoth)),
      ],
    story && div('columns',
      card('Timeline', [timeline(story.entries), story.isCut && h('p', 'note', 'The round has more entries than these.')]),
      card('Details', facts([
        ['Player', playerLink(player)],
        ['Provider', idLink('provider', provider)],
        ['Round', roundLink(story.round, row)],
        ['Game', story.entries.find(({ game }) => game)?.game],
      ]))),
  ];
}

/** @param {Params} params */
export const playPage = (params) => load(() => readPlay(params), render);
