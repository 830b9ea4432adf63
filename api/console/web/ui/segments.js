// The filter by segment. Pages of figures start with the one that this browser last chose.
/** @import {Params} from '../lib/types.js' */
import { field, input } from './form.js';

const STORED = 'florin.segments';

/** People type a space after the comma. */
const listOf = (text = '') => text.split(/[\s,]+/).filter(Boolean).join(',');

/**
 * @param {Params} values
 * @returns {Params} The two parameters of a report.
 */
export const segmentQuery = ({ segment, exclude_segment: excluded }) =>
  ({ segment: listOf(segment), exclude_segment: listOf(excluded) });

/** @param {Params} params */
export const segmentFields = ({ segment, exclude_segment: excluded }) => [
  field('Only segments', input('segment', { value: segment, placeholder: 'All', size: 6 })),
  field('Without segments',
    input('exclude_segment', { value: excluded, placeholder: 'None', size: 6 })),
];

/**
 * A link's filter, or else the remembered one. At first, that leaves out test players.
 * @param {Params} params
 * @returns {Params}
 */
export function rememberedSegments(params) {
  if (params.segment || params.exclude_segment) return segmentQuery(params);
  const stored = new URLSearchParams(localStorage.getItem(STORED) ?? 'exclude_segment=test');
  return segmentQuery(Object.fromEntries(stored));
}

/** @param {Params} params */
export function rememberedSegmentFields(params) {
  const fields = segmentFields(rememberedSegments(params));
  const controls = fields.flatMap((each) => [...each.querySelectorAll('input')]);
  const store = () => localStorage.setItem(STORED,
    `${new URLSearchParams(controls.map(({ name, value }) => [name, value]))}`);
  for (const control of controls) control.addEventListener('change', store);
  return fields;
}
