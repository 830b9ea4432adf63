// The filter by segment. Pages of figures start with the one that this browser last chose.
/** @import {Params, Report} from '../lib/types.js' */
import { get } from '../lib/api.js';
import { div, fill, h } from '../lib/dom.js';
import { remember } from '../lib/router.js';
import { field, input } from './form.js';
import { notice } from './widgets.js';

const STORED = 'florin.segments';

/** People type a space after the comma. */
const listOf = (text = '') => text.split(/[\s,]+/).filter(Boolean).join(',');

/**
 * @param {Params} values
 * @returns {Params} The two parameters of a report.
 */
export const segmentQuery = ({ segment, exclude_segment: excluded }) =>
  ({ segment: listOf(segment), exclude_segment: listOf(excluded) });

/** @returns {Promise<string[]>} Those whose players have moved money. */
async function readSegments() {
  /** @type {Report} */
  const { rows } = await get('/reports/liability', { group_by: 'segment' });
  return [...new Set(rows.map((row) => row.segment).filter(Boolean))].sort();
}

/**
 * Offers the segments that exist, also after each comma.
 * @param {string} title
 * @param {HTMLInputElement} control
 */
function segmentField(title, control) {
  const choices = h('datalist', { id: `${control.name}-choices` });
  /** @type {Promise<string[]> | undefined} */
  let known;
  async function offer() {
    const segments = await (known ??= readSegments().catch(() => []));
    const earlier = control.value.replace(/[^\s,]*$/, '');
    fill(choices, segments.filter((name) => !listOf(earlier).split(',').includes(name))
      .map((name) => h('option', { value: `${earlier}${name}` })));
  }
  for (const event of ['focus', 'input']) control.addEventListener(event, offer);
  control.setAttribute('list', choices.id);
  const element = field(title, control);
  element.append(choices);
  return element;
}

/** @param {Params} params */
const segmentFields = ({ segment, exclude_segment: excluded }) => [
  segmentField('Only segments', input('segment', { value: segment, placeholder: 'All', size: 6 })),
  segmentField('Without segments',
    input('exclude_segment', { value: excluded, placeholder: 'None', size: 6 })),
];

/**
 * Names the segments of a filter that do not exist. Test players are left out before there are any.
 * @param {Params} query From segmentQuery.
 */
export function segmentNotice({ segment, exclude_segment: excluded }) {
  const named = [...segment.split(','), ...excluded.split(',').filter((name) => name !== 'test')].filter(Boolean);
  if (named.length === 0) return undefined;
  const slot = div('slot');
  readSegments().then((known) => {
    const unknown = named.filter((name) => !known.includes(name));
    if (unknown.length === 0) return slot.remove();
    return fill(slot, notice('warn', `No player with transactions is in the segment “${unknown.join('” or “')}”. ` +
      (known.length > 0 ? `The segments are: ${known.join(', ')}.` : 'There are no segments yet.')));
  }, () => slot.remove()); // the figures report the error
  return slot;
}

/**
 * A link's filter, or else the remembered one. At first, that leaves out test players.
 * A link drops empty parameters, so one that must hide nobody has `all_segments`.
 * @param {Params} params
 * @returns {Params}
 */
export function rememberedSegments(params) {
  if (params.segment || params.exclude_segment || params.all_segments) return segmentQuery(params);
  const stored = new URLSearchParams(localStorage.getItem(STORED) ?? 'exclude_segment=test');
  return segmentQuery(Object.fromEntries(stored));
}

/**
 * A link's parameters, such that no other browser fills in the segments that it remembers.
 * @param {Params} values
 * @returns {Params}
 */
export const segmentLink = (values) =>
  ({ ...values, all_segments: Object.values(segmentQuery(values)).some(Boolean) ? '' : 'true' });

/** @param {Params} params */
export function rememberedSegmentFields(params) {
  const fields = segmentFields(rememberedSegments(params));
  const controls = fields.flatMap((each) => [...each.querySelectorAll('input')]);
  const values = () => Object.fromEntries(controls.map(({ name, value }) => [name, value]));
  for (const control of controls) {
    control.addEventListener('change', () => {
      localStorage.setItem(STORED, `${new URLSearchParams(values())}`);
      remember(segmentLink(values()));
    });
  }
  remember(segmentLink(values()));
  return fields;
}
