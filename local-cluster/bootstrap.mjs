// Runs a TypeScript entry point of this repository on a fresh clone:
// `node bootstrap.mjs <script.ts> [args…]`.
//
// Needs only Node >= 18. It installs the dependencies if they are missing or stale. The
// dependencies include a Node binary, which runs the script if the system's Node is too old.
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readFileSync,
  rmSync,
  statSync,
  unlinkSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

const ROOT = resolve(dirname(fileURLToPath(import.meta.url)), '..');
const MODULES = join(ROOT, 'node_modules');
const STAMP = join(MODULES, '.mezzo-lock-hash');
// The lock file is outside the repository, because `npm ci` empties node_modules and a file
// elsewhere would show in `git status`.
const LOCK = join(
  tmpdir(),
  `mezzo-npm-ci-${createHash('sha256').update(ROOT).digest('hex').slice(0, 12)}.lock`,
);
const NPM_LOG = LOCK.replace(/lock$/, 'log');
const REQUIRED = [22, 19];
const OPTIONAL_NEED = [20, 19];
const INSTALL_TRIES = 3;
const INSTALL_DEADLINE_MS = 20 * 60_000;

const say = (line) => process.stderr.write(`[bootstrap] ${line}\n`);
const sleep = (ms) => new Promise((done) => setTimeout(done, ms));

/** Prints the message and exits with code 1. */
function fail(message) {
  say(message);
  process.exit(1);
}

function lockHash() {
  const file = join(ROOT, 'package-lock.json');
  if (!existsSync(file))
    fail(`${file} is missing. Restore it with: git checkout package-lock.json`);
  return createHash('sha256').update(readFileSync(file)).digest('hex');
}

function installed(hash) {
  const stamped = existsSync(STAMP) && readFileSync(STAMP, 'utf8').trim() === hash;
  if (!stamped && !matchesHiddenLock()) return false;
  if (missingOptionalPackages().length > 0) return false;
  if (stamped) return true;
  writeFileSync(STAMP, `${hash}\n`); // a plain `npm install` did the work already
  return true;
}

/** Whether node_modules matches package-lock.json, according to npm's hidden lockfile. */
function matchesHiddenLock() {
  try {
    const read = (file) => JSON.parse(readFileSync(file, 'utf8')).packages;
    const wanted = Object.entries(read(join(ROOT, 'package-lock.json')));
    const have = read(join(MODULES, '.package-lock.json'));
    return wanted.every(([path, entry]) => {
      if (!path.startsWith('node_modules/') || entry.link) return true; // a local package, not downloaded
      const found = have[path];
      return found === undefined ? entry.optional === true : found.version === entry.version;
    });
  } catch {
    return false;
  }
}

/**
 * Returns the missing optional packages for this platform. npm silently omits an optional package
 * whose download fails, and the tool that needs it then cannot start.
 */
function missingOptionalPackages() {
  // npm also omits packages that need a newer Node than the running one. Only the source checks
  // need those packages.
  if (!atLeast(process.version, OPTIONAL_NEED)) return [];
  const { packages } = JSON.parse(readFileSync(join(ROOT, 'package-lock.json'), 'utf8'));
  const glibc = process.report.getReport().header.glibcVersionRuntime !== undefined;
  const matchesPlatform = ({ os, cpu, libc }) =>
    (os !== undefined || cpu !== undefined) &&
    (os ?? [process.platform]).includes(process.platform) &&
    (cpu ?? [process.arch]).includes(process.arch) &&
    (libc === undefined || libc.includes(glibc ? 'glibc' : 'musl'));
  const wanted = Object.entries(packages).filter(
    ([, entry]) => entry.optional && matchesPlatform(entry),
  );
  return wanted
    .map(([path]) => path)
    .filter((path) => !existsSync(join(ROOT, path, 'package.json')));
}

function isAlive(pid) {
  try {
    process.kill(pid, 0);
    const stat = `/proc/${pid}/stat`; // a zombie still accepts signals, but holds no lock
    return !(existsSync(stat) && /\) Z /.test(readFileSync(stat, 'utf8')));
  } catch (error) {
    return error.code === 'EPERM';
  }
}

/** Creates the lock file with our pid in it; false when another live process holds it. */
function tryLock() {
  try {
    const handle = openSync(LOCK, 'wx');
    writeSync(handle, String(process.pid));
    closeSync(handle);
    return true;
  } catch (error) {
    if (error.code !== 'EEXIST') throw error;
  }
  try {
    const owner = Number(readFileSync(LOCK, 'utf8'));
    const young = Date.now() - statSync(LOCK).mtimeMs < 5_000; // its pid may not be written yet
    if (owner > 0 ? !isAlive(owner) : !young) unlinkSync(LOCK);
  } catch {
    // The owner has just removed the lock file; the next attempt takes the lock.
  }
  return false;
}

function signalNumber(signal) {
  return constants.signals[signal] ?? 1;
}

/** Runs a child to its end and resolves to its exit code (128 + n for a signal). */
function run(command, args, options) {
  return new Promise((done, failed) => {
    const child = spawn(command, args, { stdio: 'inherit', ...options });
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
      // A terminal sends Ctrl-C to the whole process group itself: the child must not see it twice.
      const fromTerminal = signal === 'SIGINT' && process.stdin.isTTY;
      process.on(signal, () => fromTerminal || child.kill(signal));
    }
    child.on('error', failed);
    child.on('exit', (code, signal) => done(code ?? 128 + signalNumber(signal)));
  });
}

/** Runs `npm ci` with its progress shown; resolves to its exit code. */
async function npmCi() {
  // Install development and optional packages even if the caller's environment omits them. They
  // include the tools for `npm test` and the Node binary.
  const flags = ['--include=dev', '--include=optional', '--no-fund', '--no-audit'];
  const startedAt = Date.now();
  const seconds = () => Math.round((Date.now() - startedAt) / 1000);
  const beat = setInterval(() => say(`npm ci: ${seconds()} s`), 10_000);
  const stdio = ['ignore', 2, openSync(NPM_LOG, 'a')];
  const code = await run('npm', ['ci', ...flags, '--loglevel=error'], {
    cwd: ROOT,
    stdio,
  }).catch((error) =>
    fail(`npm could not be started (${error.message}). Install Node.js >= 18 with npm.`),
  );
  clearInterval(beat);
  return code;
}

async function installDependencies() {
  say('installing dependencies (npm ci), about a minute the first time …');
  rmSync(NPM_LOG, { force: true });
  for (let attempt = 1; (await npmCi()) === 0; attempt++) {
    const missing = missingOptionalPackages().map((path) => path.replace('node_modules/', ''));
    if (missing.length === 0) return;
    if (attempt === INSTALL_TRIES)
      fail(
        `npm could not download ${missing.join(', ')}. Check the registry with "npm ping", then retry.`,
      );
    say(`npm left out ${missing.join(', ')}; trying again …`);
  }
  rmSync(STAMP, { force: true });
  process.stderr.write(readFileSync(NPM_LOG, 'utf8').split('\n').slice(-40).join('\n'));
  fail(
    `npm failed (all of its output: ${NPM_LOG}). Check the registry with "npm ping", then retry.`,
  );
}

async function ensureDependencies() {
  const hash = lockHash();
  const deadline = Date.now() + INSTALL_DEADLINE_MS;
  let isReported = false;
  while (!installed(hash)) {
    if (tryLock()) {
      try {
        if (installed(hash)) return;
        await installDependencies();
        mkdirSync(MODULES, { recursive: true });
        writeFileSync(STAMP, `${hash}\n`);
        return;
      } finally {
        rmSync(LOCK, { force: true });
      }
    }
    if (!isReported) say('another process is installing the dependencies; waiting for it …');
    isReported = true;
    if (Date.now() > deadline)
      fail(`${LOCK} is still held. If no npm is running, delete the file.`);
    await sleep(300);
  }
}

function atLeast(version, [requiredMajor, requiredMinor]) {
  const [major = 0, minor = 0] = version.replace(/^v/, '').split('.').map(Number);
  return major > requiredMajor || (major === requiredMajor && minor >= requiredMinor);
}

/**
 * Returns the Node binary to use: the packaged Node 24 if it is installed, otherwise the running
 * Node if it is new enough.
 */
function chooseNode() {
  const packaged = join(MODULES, `node-${process.platform}-${process.arch}`, 'bin', 'node');
  if (existsSync(packaged)) return packaged;
  if (atLeast(process.version, REQUIRED)) return process.execPath;
  return fail(
    `Node ${process.version} is too old (needs >= ${REQUIRED.join('.')}) and no packaged Node is at ${packaged}. ` +
      `Install Node 24 (https://nodejs.org) for ${process.platform}-${process.arch}, then run this command again.`,
  );
}

async function main() {
  const [script, ...args] = process.argv.slice(2);
  if (script === undefined)
    fail('usage: node local-cluster/bootstrap.mjs <script.ts> [arguments…]');
  const path = resolve(ROOT, script);
  if (!existsSync(path)) fail(`${script} does not exist under ${ROOT}.`);
  await ensureDependencies();
  const node = chooseNode();
  const bins = [dirname(node), join(MODULES, '.bin')];
  const env = {
    // Without a compile cache, every process spends a second parsing the TypeScript sources again.
    NODE_COMPILE_CACHE: join(MODULES, '.cache', 'node-compile'),
    ...process.env,
    PATH: [...bins, process.env.PATH ?? ''].join(delimiter),
  };
  const quiet = '--disable-warning=ExperimentalWarning'; // hides the warning about type stripping
  process.exitCode = await run(node, [quiet, path, ...args], { env });
}

await main();
