// A player's labels, such as the country or the affiliate, by which analysts group their totals.
/** @import {Labels, Player} from '../lib/types.js' */
import { get, path } from '../lib/api.js';
import { h } from '../lib/dom.js';
import { formatTime, startOfDay, today, zone } from '../lib/time.js';
import { staffButton } from '../ui/access.js';
import { perform } from '../ui/dialog.js';
import { NAME_PATTERN, field, input } from '../ui/form.js';
import { load } from '../ui/load.js';
import { table } from '../ui/table.js';
import { card, clipped, none, time } from '../ui/widgets.js';

const FORM = 'Up to 64 letters, digits and . _ : -';

/** @param {Player} player */
const setLabel = (player) => perform({
  title: 'Set label',
  effect: 'Totals count under this value from that day on, until the label’s next value. The same day replaces a value. ' +
    'A label cannot be erased, so keep personal data out.',
  success: 'Label set.',
  fields: [
    field('Label', input('name', { required: true, pattern: NAME_PATTERN, placeholder: 'country' }), FORM),
    field('Value', input('value', { required: true, pattern: NAME_PATTERN, placeholder: 'de' }), FORM),
    field('Since', input('since', { type: 'date', required: true, value: today(zone()), min: '1971-01-01' }), `From midnight in ${zone()}.`),
  ],
  prepare({ name, value, since: day }) {
    const since = startOfDay(day, zone());
    return {
      call: { method: 'POST', path: path`/players/${player.id}/labels`, body: { name, value, since } },
      facts: [['Player', player.id], ['Label', `${name} = ${value}`], ['Since', formatTime(since)]],
    };
  },
});

/** @param {Labels} list */
const labelTable = ({ labels, more }) => [
  table(labels, [
    { title: 'Label', cell: ({ name }) => clipped(name) },
    { title: 'Value', cell: ({ value }) => clipped(value) },
    { title: 'Since', cell: ({ since }) => (Date.parse(since) === 0 ? 'Always' : time(since)) },
    { title: 'Until', cell: ({ until }) => time(until) },
  ], none('No labels.')),
  more && h('p', 'note', 'Older labels are left out. The list of changes has them.'),
];

/** @param {Player} player */
export const labelsCard = (player) => card('Labels', load(() => get(path`/players/${player.id}/labels`), labelTable),
  staffButton('players', 'Set label', () => setLabel(player), 'small'));
