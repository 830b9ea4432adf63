// Creating, changing and disabling API keys. These actions need an operator key.
/** @import {Change} from '../lib/outbox.js' */
/** @import {Key, Principal, Rights} from '../lib/types.js' */
import { toUnits } from '../lib/amount.js';
import { path } from '../lib/api.js';
import { allKeys, currencyCodes, staffPresets } from '../lib/catalogue.js';
import { div } from '../lib/dom.js';
import { allowanceText, scopesText } from '../lib/rights.js';
import { session } from '../lib/session.js';
import { label } from '../lib/text.js';
import { formatTime, zone } from '../lib/time.js';
import { inform, perform } from '../ui/dialog.js';
import { checkbox, field, input, labelled, select } from '../ui/form.js';
import { expiryField, expiryOf, platformFields, platformRights } from '../ui/rights.js';
import { copyable, facts, notice } from '../ui/widgets.js';

/** @param {{key: string, secret: string, credential?: string}} created */
const showSecret = ({ key, secret, credential }) =>
  inform('New key',
    notice('warn', 'Copy it now. It cannot be shown again.'),
    facts([['Key ID', key],
      [credential ? 'Key' : 'Secret', copyable(credential ?? secret, 'key')]]));

/** @param {Principal} owner A provider or a gateway. */
export const createKey = (owner) => perform({
  title: 'Create key',
  effect: 'To rotate a key, hand over the new one, then disable the old one.',
  success: 'Key created.',
  settings: owner,
  fields: field('Kind', select('kind', labelled(['bearer', 'hmac']))),
  prepare: ({ kind }) => ({
    call: { method: 'POST', path: '/keys', body: { principal: owner.id, role: owner.role, kind } },
    facts: [['Owner', owner.id], ['Role', label(owner.role)], ['Kind', label(kind)]],
  }),
  done: showSecret,
});

/**
 * @param {string} role
 * @param {Rights} rights
 * @param {string} [withoutExpiry]
 * @returns {Change['facts']}
 */
const rightsFacts = (role, rights, withoutExpiry = 'Never') => [
  ['Scopes', role === 'platform' && scopesText(rights)],
  ['Daily allowance', role === 'platform' && allowanceText(rights)],
  ['Expires', rights.expires_at ? `${formatTime(rights.expires_at)} ${zone()}` : withoutExpiry],
];

/** @param {Key} [earlier] */
const nameField = (earlier) => field('Name',
  input('principal', { required: true, maxlength: 64, value: earlier?.principal, readonly: !!earlier }),
  'Letters, digits and . _ : -');

/** @param {Key} [earlier] */
const roleChoice = (earlier) =>
  select('role', labelled(earlier ? [earlier.role] : ['platform', 'auditor', 'operator']));

/** @param {Key} [key] */
const lastDayOf = (key) => (key?.expires_at ? formatTime(key.expires_at).slice(0, 10) : '');

/**
 * @param {Key} [earlier] Any key of the same person.
 * @param {Key} [current] The person's newest working key, whose rights are the default.
 */
export async function createStaffKey(earlier, current) {
  const [presets, currencies] = await Promise.all([staffPresets(), currencyCodes()]);
  const usual = current ?? { scopes: presets[0].scopes, allowance: [] };
  const platform = platformFields(usual, presets, currencies);
  const choice = roleChoice(earlier);
  const showFields = () => platform.toggleAttribute('hidden', choice.value !== 'platform');
  choice.addEventListener('change', showFields);
  showFields();
  return perform({
    title: 'Create key',
    effect: 'Give each person a name of their own, so that the ledger and the audit log show it.',
    success: 'Key created.',
    settings: earlier,
    fields: [
      div('fields',
        nameField(earlier),
        field('Role', choice, 'Auditors read, platform staff move money, and operators configure.')),
      platform,
      expiryField('', current && 'If empty, it expires with the person’s newest working key.'),
      earlier && checkbox('No last day, whatever the earlier keys have', 'never'),
    ],
    prepare(values) {
      const { principal, role, day, never } = values;
      const rights = { ...(role === 'platform' && platformRights(values)), expires_at: expiryOf(day) };
      const clear = /** @type {const} */ (['scopes', 'allowance', 'expires_at'])
        .filter((name) => !rights[name] && (name !== 'expires_at' || never));
      const body = { principal, role, ...rights, clear, same_owner: Boolean(earlier) };
      return {
        call: { method: 'POST', path: '/keys', body },
        facts: [['Owner', principal], ['Role', label(role)], ...rightsFacts(role, rights, current && !never ? 'With the person’s newest working key' : undefined)],
      };
    },
    done: showSecret,
  });
}

/** @param {Key} [earlier] A key of the same person. */
export const linkSignOn = (earlier) => perform({
  title: 'Link sign-on',
  effect: 'If the person has keys, link the sign-on on that person’s page. Under a second name they ' +
    'would get a second allowance, and could approve their own requests.',
  success: 'The person can now sign on.',
  settings: earlier,
  fields: [
    div('fields',
      nameField(earlier),
      field('Role', roleChoice(earlier), 'The one that their groups give.')),
    field('Subject', input('subject', { required: true, maxlength: 128 }),
      'The person sees it after trying to sign on.'),
  ],
  prepare({ principal, role, subject }) {
    const known = Boolean(earlier);
    return {
      call: { method: 'POST', path: '/sso/links', body: { principal, role, subject, same_owner: known } },
      facts: [
        ['Name', `${principal} (${known ? 'already on the staff' : 'a new person'})`],
        ['Role', label(role)],
        ['Subject', subject],
      ],
    };
  },
  done: warnOfShards,
});

/** @param {{shards?: {id: string, applied: boolean}[]}} result */
function warnOfShards({ shards = [] }) {
  const behind = shards.filter(({ applied }) => !applied).map(({ id }) => id);
  if (behind.length === 0) return;
  inform('Not yet applied everywhere',
    notice('warn',
      `The key keeps its old state until these shards catch up: ${behind.join(', ')}.`));
}

/**
 * Only what differs, which the audit log then names. Null lifts a restriction.
 * @param {Rights} before
 * @param {Rights} after
 */
function changedRights(before, after) {
  const canonical = (/** @type {Rights} */ { scopes, allowance, expires_at }) => ({
    scopes: scopes?.toSorted().join(),
    allowance: allowance?.map(({ currency, amount }) => `${currency} ${toUnits(amount)}`).sort().join(),
    expires_at,
  });
  const [old, wanted] = [canonical(before), canonical(after)];
  const names = /** @type {(keyof Rights)[]} */ (Object.keys(old));
  const changed = names.filter((name) => old[name] !== wanted[name]);
  // A key that gets its first scopes would otherwise get an allowance of zero.
  if (after.scopes && !before.scopes && !changed.includes('allowance') && !after.allowance) changed.push('allowance');
  const clear = changed.filter((name) => !after[name]);
  return {
    ...Object.fromEntries(changed.filter((name) => after[name]).map((name) => [name, after[name]])),
    ...(clear.length > 0 && { clear }),
  };
}

const SERVICE_ALLOWANCE = 'This is a back end’s key, so a request above the allowance is refused. ' +
  'With an allowance, it cannot have the scopes Payments, Sessions or Imports.';

/** @param {Key} key */
export async function editRights(key) {
  const [presets, currencies] = await Promise.all([staffPresets(), currencyCodes()]);
  const platform = key.role === 'platform';
  const lastDay = lastDayOf(key);
  return perform({
    title: 'Change access',
    effect: `Applies at once. ${key.service ? SERVICE_ALLOWANCE : 'Above the allowance, a request waits for a colleague’s approval.'}`,
    success: 'Access changed.',
    settings: key,
    fields: [platform && platformFields(key, presets, currencies), expiryField(lastDay)],
    prepare(values) {
      const expiry = values.day === lastDay ? key.expires_at : expiryOf(values.day);
      const rights = { ...(platform && platformRights(values)), expires_at: expiry };
      const body = changedRights(key, rights);
      if (Object.keys(body).length === 0) throw new Error('Nothing has been changed.');
      return {
        call: { method: 'PATCH', path: path`/keys/${key.key}`, body },
        facts: [['Key ID', key.key], ['Owner', key.principal], ...rightsFacts(key.role, rights)],
      };
    },
    done: warnOfShards,
  });
}

/**
 * @param {string} key
 * @param {boolean} disabled
 */
const setDisabled = (key, disabled) =>
  ({ method: 'PATCH', path: path`/keys/${key}`, body: { disabled } });

/** @param {Key} key */
export const toggleKey = (key) => perform({
  title: key.disabled ? 'Enable key' : 'Disable key',
  effect: `Requests with this key are ${key.disabled ? 'accepted again' : 'denied at once'}.`,
  success: key.disabled ? 'Key enabled.' : 'Key disabled.',
  settings: key,
  danger: !key.disabled,
  prepare: () => ({
    call: setDisabled(key.key, !key.disabled),
    protects: !key.disabled,
    facts: [
      ['Key ID', key.key],
      ['Owner', key.principal],
      ['Warning', key.key === session()?.key && 'This is your own key. You will be signed out.'],
    ],
  }),
  done: warnOfShards,
});

/** @param {string} principal */
export const cutOff = (principal) => perform({
  title: 'Cut off',
  effect: 'Disables every key of this person, and their single sign-on, at once.',
  success: 'Access ended.',
  danger: true,
  async prepare() {
    const keys = (await allKeys()).filter((key) => key.principal === principal && !key.disabled);
    if (keys.length === 0) throw new Error('This person is already cut off.');
    const call = { method: 'POST', path: '/keys/disable-all', body: { principal } };
    const ids = keys.map(({ key }) => key).join(', ');
    return { call, facts: [['Person', principal], ['Keys', ids]] };
  },
  done: warnOfShards,
});
