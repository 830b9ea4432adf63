// API keys.
/** @import {Key, Preset, Principal} from '../lib/types.js' */
/** @import {Cursor} from '../ui/load.js' */
import { editRights, toggleKey } from '../actions/keys.js';
import { get } from '../lib/api.js';
import { staffPresets } from '../lib/catalogue.js';
import { div } from '../lib/dom.js';
import { allowanceText, keyStatus, scopesText } from '../lib/rights.js';
import { can } from '../lib/session.js';
import { label } from '../lib/text.js';
import { idLink, personLink } from '../ui/links.js';
import { load, paged } from '../ui/load.js';
import { table } from '../ui/table.js';
import { badge, button, clipped, empty, pageHeader, time } from '../ui/widgets.js';

/** @param {Key} key */
export const isStaff = ({ role }) => role !== 'provider' && role !== 'gateway';

/** @param {Key} key */
const actions = (key) => [
  key.kind !== 'sso' && button('Change', () => editRights(key), 'small'), // groups decide a sign-on's
  button(key.disabled ? 'Enable' : 'Disable', () => toggleKey(key), 'small'),
];

/**
 * @param {Key[]} keys
 * @param {{presets?: Preset[], oneOwner?: boolean, advice?: string}} options
 */
export function keyTable(keys, { presets, oneOwner, advice }) {
  const scoped = keys.some(({ role }) => role === 'platform');
  const ifPlatform = (/** @type {(key: Key) => string} */ text) =>
    (/** @type {Key} */ key) => key.role === 'platform' && clipped(text(key));
  return table(keys, [
    { title: 'Key ID', cell: (key) => clipped(key.key) },
    !oneOwner && { title: 'Owner', cell: (key) =>
      isStaff(key) ? personLink(key.principal) : idLink(key.role, key.principal) },
    !oneOwner && { title: 'Role', cell: (key) => label(key.role) },
    { title: 'Kind', cell: (key) => label(key.kind) },
    { title: 'Status', cell: (key) => badge(keyStatus(key)) },
    scoped && { title: 'Scopes', cell: ifPlatform((key) => scopesText(key, presets)) },
    scoped && { title: 'Daily allowance', cell: ifPlatform(allowanceText), class: 'wide' },
    { title: 'Expires', cell: (key) => key.kind !== 'sso' && time(key.expires_at), class: 'wide' },
    !!oneOwner && { title: 'Created', cell: (key) => time(key.created_at), class: 'wide' },
    can('operate') && { title: '', class: 'actions', cell: actions },
  ], empty('No API keys', advice, 'key'));
}

/**
 * @param {Principal} [owner] The API has no such filter, so this reads larger pages.
 * @param {Preset[]} [presets]
 */
export function keyList(owner, presets) {
  /** @type {(after: Cursor) => Promise<{keys: Key[], next: string | null}>} */
  const read = (after) => get('/keys', { after, limit: owner ? 1000 : 50 });
  const advice = owner?.dialect ? 'Its dialect needs none.' : 'It needs one to call the API.';
  const wanted = (/** @type {Key} */ key) => !owner || key.principal === owner.id;
  return paged(read,
    ({ keys }) => keyTable(keys.filter(wanted), { presets, oneOwner: !!owner, advice }));
}

export const keysPage = () => [
  pageHeader('Keys', { below: 'Create a key on the Staff page, or on a provider’s or gateway’s.' }),
  div('card', load(staffPresets, (presets) => keyList(undefined, presets))),
];
