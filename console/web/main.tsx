import { applyTimeZone } from './data/timeZone.ts';
import './styles/main.css';
import { render } from 'preact';
import { App } from './app/app.tsx';
import { applyTheme } from './app/theme.ts';
import { logInByLink } from './data/api.ts';
import { restWhileHidden } from './data/live.ts';
import { tick } from './data/now.ts';
import { listenToKeys } from './keys/keys.ts';
import { followLinks } from './route/navigation.ts';

applyTheme();
applyTimeZone();
followLinks();
listenToKeys();
tick();
restWhileHidden();
render(<App />, document.body);
void logInByLink();
