// Sets and lifts stops. An operator may, or staff with the scope `disputes`. Nothing waits for approval.
/** @import {Change} from '../lib/outbox.js' */
/** @import {Scope} from '../lib/stops.js' */
/** @import {Losing, Params, Stop, StopsAnswer} from '../lib/types.js' */
import { path } from '../lib/api.js';
import { principalIds } from '../lib/catalogue.js';
import { div, fill } from '../lib/dom.js';
import { can } from '../lib/session.js';
import { capitalized, publishStops, subjectText } from '../lib/stops.js';
import { formatTime } from '../lib/time.js';
import { staffButton } from '../ui/access.js';
import { inform, perform } from '../ui/dialog.js';
import { field, input, reasonField, select } from '../ui/form.js';
import { button, notice } from '../ui/widgets.js';

/** No id has this character. */
const ALL = '*';

/** @type {Params} */
const STOPPING = {
  wins: 'Every win is held until staff release or void it.',
  bets: 'New bets and free spins are rejected. The provider can still end the rounds that have begun.',
  payouts: 'Withdrawals can be neither requested nor confirmed. A payout that a gateway has made already is booked, and listed in Payments to check.',
};

/** @type {Params} */
const LIFTING = {
  wins: 'New wins are paid again. The wins that the stop has held stay held until staff release or void them.',
  bets: 'New bets are accepted again. A bet that the stop has rejected stays rejected.',
  payouts: 'Withdrawals can be requested and confirmed again. A request that the stop has rejected stays rejected.',
};

/**
 * @param {string} text
 * @param {() => unknown} action
 * @param {string} [classes]
 */
export const stopButton = (text, action, classes) =>
  (can('operate') ? button(text, action, classes) : staffButton('disputes', text, action, classes));

/** @param {StopsAnswer} answer */
function showAnswer({ stops, shards = [], warning }) {
  const warnings = [warning, ...shards.map(({ id, applied }) =>
    !applied && `Shard ${id} has not got this change yet, so it does not apply to that shard’s players. The shard catches up by itself.`)];
  publishStops(stops);
  if (warnings.some(Boolean)) inform('Check the stop', warnings.map((text) => text && notice('warn', text)));
}

/**
 * Wins stop first, because they are what costs money.
 * @param {Scope['what'][]} whats
 * @param {Omit<Scope, 'what'>} subject
 * @param {string} reason
 * @returns {Change}
 */
function stopping(whats, subject, reason) {
  const scope = subject.provider || subject.gateway ? subject : { all: true };
  const [call, ...further] = whats.toSorted().reverse().map((what) => ({ method: 'POST', path: '/stops', body: { what, ...scope, reason } }));
  return {
    call,
    further,
    facts: [
      ['For', capitalized(subjectText({ what: whats[0], ...subject }))],
      ...whats.map((what) => /** @type {[string, string]} */ ([capitalized(what), STOPPING[what]])),
      ['Reason', reason],
    ],
  };
}

/** @param {Losing} losing */
export const stopLosingTitle = ({ game }) => (game ? 'Stop this game' : 'Stop this provider');

/**
 * Has no form, so that it takes two clicks.
 * @param {Losing} losing
 */
export const stopLosing = (losing) => perform({
  title: stopLosingTitle(losing),
  effect: 'The stop applies at once. Wins that were paid already stay with the players, who can withdraw them unless you also stop payouts.',
  success: 'Bets and wins stopped.',
  danger: true,
  prepare: () => stopping(['bets', 'wins'], { provider: losing.provider, game: losing.game }, 'Pays too much'),
  done: showAnswer,
});

/** @param {{provider?: string, gateway?: string}} [chosen] Fills the form. */
export async function setStop({ provider, gateway } = {}) {
  const [providers, gateways] = await Promise.all([principalIds('provider'), principalIds('gateway')]);
  const what = select('what', [['bets,wins', 'Bets and wins'], ['bets', 'Bets'], ['wins', 'Wins'], ['payouts', 'Payouts']],
    gateway ? 'payouts' : 'bets,wins');
  const ofPlay = div('fields',
    field('Provider', select('provider', [['', 'Choose…'], [ALL, 'All providers'], ...providers], provider, { required: true })),
    field('Game', input('game', { placeholder: 'All games' }), 'Its ID, as the provider sends it.'));
  const ofPayouts = field('Gateway', select('gateway', [['', 'Choose…'], [ALL, 'All gateways'], ...gateways], gateway, { required: true }));
  const subject = div('slot');
  const showSubject = () => fill(subject, what.value === 'payouts' ? ofPayouts : ofPlay);
  what.addEventListener('change', showSubject);
  showSubject();
  return perform({
    title: 'Set stop',
    effect: 'The stop applies at once, and lasts until someone lifts it. Only an operator lifts a stop of wins or payouts.',
    success: 'Stop set.',
    danger: true,
    fields: [field('Stop', what), subject, reasonField()],
    prepare({ what: whats, reason, ...named }) {
      if (named.game && named.provider === ALL) throw new Error('Choose the game’s provider.');
      const given = Object.entries(named).filter(([name, value]) => value && (name === 'game' || value !== ALL));
      return stopping(whats.split(','), Object.fromEntries(given), reason);
    },
    done: showAnswer,
  });
}

/** @param {Stop} stop */
export const liftStop = (stop) => perform({
  title: 'Lift stop',
  effect: `${LIFTING[stop.what]} Any other stop still applies.`,
  success: 'Stop lifted.',
  fields: reasonField(),
  prepare: ({ reason }) => ({
    call: { method: 'POST', path: path`/stops/${stop.id}/lift`, body: { reason } },
    facts: [
      ['Stop', `${capitalized(stop.what)} of ${subjectText(stop)}`],
      ['Set', `${formatTime(stop.since)} by ${stop.by}: ${stop.reason}`],
      ['Reason', reason],
    ],
  }),
  done: showAnswer,
});
