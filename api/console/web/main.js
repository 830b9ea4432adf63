// Entry point: shows the sign-in form, or the page that the address names.
import { can } from './lib/session.js';
import { finishSignOn, isCallback } from './lib/sign-on.js';
import { signInPage } from './pages/sign-in.js';
import { applyTheme } from './preferences.js';
import { startShell } from './shell.js';

applyTheme();
const failure = isCallback() ? await finishSignOn().catch((error) => error) : undefined;
if (can('read')) startShell();
else signInPage(startShell, failure);
