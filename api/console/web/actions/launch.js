// The settings with which Florin calls a provider. This action needs an operator key.
/** @import {Principal} from '../lib/types.js' */
import { path } from '../lib/api.js';
import { listDialects } from '../lib/catalogue.js';
import { h } from '../lib/dom.js';
import { perform } from '../ui/dialog.js';
import { field, input } from '../ui/form.js';

/** @type {Record<string, {text: string, hint?: string, secret?: boolean}>} */
const SETTINGS = {
  launch_url: {
    text: 'Launch URL',
    hint: 'The provider’s base URL. Empty it to stop launches and erase their credentials.',
  },
  operator_id: { text: 'Operator ID' },
  casino_key: { text: 'Casino key' },
  casino_id: { text: 'Casino ID' },
  launch_user: { text: 'API user' },
  launch_password: { text: 'API password', secret: true },
  private_key: { text: 'Private key', secret: true },
  launch_token: { text: 'Launch token', secret: true },
  list_token: { text: 'Game list token', secret: true },
  launch_proxy: { text: 'Proxy', hint: 'Optional, as http://HOST:PORT.' },
};

/**
 * @param {string} name
 * @param {string | undefined} value
 */
function settingField(name, value) {
  const { text, hint, secret } = SETTINGS[name];
  if (!secret) return field(text, input(name, { value }), hint);
  const control = name === 'private_key'
    ? h('textarea', { name, rows: 5, spellcheck: false })
    : input(name, { type: 'password', autocomplete: 'new-password' });
  return field(text, control, 'Stored encrypted and never shown. Leave it empty to keep it.');
}

/** @param {Principal} provider */
export async function editLaunch(provider) {
  const { id, dialect } = provider;
  const info = (await listDialects()).find(({ name }) => name === dialect?.name);
  const names = Object.keys(SETTINGS).filter((name) => info?.settings.includes(name));
  const current = Object.fromEntries(
    Object.entries(dialect ?? {}).map(([name, value]) => [name, String(value)]));
  return perform({
    title: 'Set up launches',
    effect: 'Every node sends player details and session tokens to this address.',
    success: 'Launch settings changed.',
    settings: provider,
    fields: names.map((name) => settingField(name, current[name])),
    prepare(values) {
      const changed = names.filter((name) => (values[name] ?? '') !== (current[name] ?? ''));
      if (changed.length === 0) throw new Error('Nothing has been changed.');
      const settings = Object.fromEntries(changed.map((name) => [name, values[name] ?? '']));
      return {
        call: { method: 'PATCH', path: path`/providers/${id}`, body: { dialect: settings } },
        facts: [
          ['Provider', id],
          ...changed.map((name) => /** @type {[string, string]} */ (
            [SETTINGS[name].text, SETTINGS[name].secret ? 'New' : settings[name] || 'None'])),
        ],
      };
    },
  });
}
