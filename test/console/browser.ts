import { execFile } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { type Browser, chromium, type Page } from 'playwright-core';

/** Names the browser to use; without it the first of these that is there. */
const SETTING = 'MEZZO_BROWSER';
/** Chromium without its own window and menus, which take a third of the processor time of a test. */
const OF_DEBIAN = 'chromium-headless-shell';
const PLACES = [
  `/usr/bin/${OF_DEBIAN}`,
  '/usr/bin/chromium',
  '/usr/bin/google-chrome',
  '/Applications/Google Chrome.app/Contents/MacOS/Google Chrome',
];

/** Without requests of its own to the internet. */
const SWITCHES = [
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
  '--disable-quic',
  '--no-first-run',
];

const SYSTEM = '/etc/os-release';
const INSTALL_MS = 10 * 60_000;

const canInstall = (): boolean =>
  process.getuid?.() === 0 &&
  existsSync(SYSTEM) &&
  /^ID=debian$/m.test(readFileSync(SYSTEM, 'utf8'));

/**
 * The path of a browser. Where there is none, root on Debian installs one; for everybody else the error says what to do.
 */
async function ensureBrowser(): Promise<string> {
  const given = process.env[SETTING];
  if (given !== undefined && !existsSync(given))
    throw new Error(`${SETTING} names ${given}, which does not exist`);
  const found = given ?? PLACES.find((path) => existsSync(path));
  if (found !== undefined) return found;
  if (!canInstall())
    throw new Error(
      `the pages are tested in Chromium, which is not here: install it (on Debian: apt-get install ${OF_DEBIAN}), or name a browser in ${SETTING}`,
    );
  process.stderr.write(`installing ${OF_DEBIAN} (apt-get) …\n`);
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' };
  for (const words of [['update'], ['install', '-y', '--no-install-recommends', OF_DEBIAN]])
    await promisify(execFile)('apt-get', ['-qq', ...words], { env, timeout: INSTALL_MS });
  return `/usr/bin/${OF_DEBIAN}`;
}

export const launchBrowser = async (): Promise<Browser> =>
  chromium.launch({ executablePath: await ensureBrowser(), args: SWITCHES });

/** Collects the errors of a page, and what its content policy blocks. Failed requests are left out: the page shows them. */
export function faultsOf(page: Page): readonly string[] {
  const faults: string[] = [];
  page.on('pageerror', (error) => faults.push(error.stack ?? error.message));
  page.on('console', (said) => {
    const text = said.text();
    if (said.type() === 'error' && !text.includes('Failed to load resource')) faults.push(text);
  });
  return faults;
}

/** `node test/console/browser.ts`: before tests whose time is measured. */
if (process.argv[1] === fileURLToPath(import.meta.url)) console.log(await ensureBrowser());
