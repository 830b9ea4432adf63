// The theme and the time zone.
/** @import {Params} from './lib/types.js' */
import { h } from './lib/dom.js';
import { refresh, remember } from './lib/router.js';
import { setZone, zone, zones } from './lib/time.js';
import { openDialog } from './ui/dialog.js';
import { field, form, labelled, select } from './ui/form.js';
import { button } from './ui/widgets.js';

const theme = () => localStorage.getItem('florin.theme') ?? 'system';

export function applyTheme() {
  document.documentElement.dataset.theme = theme();
}

export function editPreferences() {
  const dialog = openDialog('Preferences');

  /** @param {Params} values */
  function save(values) {
    if (values.zone !== zone()) remember({ tz: null });
    localStorage.setItem('florin.theme', values.theme);
    setZone(values.zone);
    applyTheme();
    dialog.close();
    refresh();
  }

  dialog.show(form('stack', save,
    field('Theme', select('theme', labelled(['system', 'light', 'dark']), theme())),
    field('Time zone', select('zone', zones(), zone()), 'Used for all times, and for “today”.'),
    h('footer', {}, button('Cancel', dialog.close), h('button', 'primary', 'Save'))));
}
