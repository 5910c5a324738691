import { expect, test } from '@jest/globals';
import { ExecPlugins } from './execPlugins.ts';

const NO_TERMINAL = { hasInput: () => false, show: () => undefined };
const userWith = (script: string) => ({
  name: 'user',
  exec: { command: '/bin/sh', args: ['-c', script] },
});

test("stops a plug-in at the timeout, even if the plug-in's child process keeps the output open", async () => {
  await expect(new ExecPlugins(50).statusFor(userWith('sleep 2; true'))).rejects.toThrow(
    'the exec plug-in /bin/sh did not finish within 50 ms',
  );
}, 1_500);

test("reports a plug-in's error output, but not its arguments, which may be secret", async () => {
  await expect(
    new ExecPlugins(30_000, NO_TERMINAL).statusFor(userWith('echo denied >&2; exit 1')),
  ).rejects.toThrow(/^the exec plug-in \/bin\/sh failed: denied$/);
});

test.each([
  ['reuses a credential that is still valid', '2999-01-01T00:00:00Z', 1],
  ['runs the plug-in again when its credential has expired', '2001-01-01T00:00:00Z', 2],
])('%s', async (_name, expiry, runs) => {
  const user = userWith(`echo '{"status":{"token":"'$$'","expirationTimestamp":"${expiry}"}}'`);
  const plugins = new ExecPlugins();
  const statuses = [await plugins.statusFor(user), await plugins.statusFor(user)];
  expect(new Set(statuses.map(({ token }) => token)).size).toBe(runs);
});

test('shows a device code while the plug-in still waits for the login', async () => {
  // The code is the plug-in's process id, and a signal stands for the login.
  const user = userWith(`trap 'echo {}; exit 0' USR1; echo $$ >&2; while :; do sleep 0.01; done`);
  const show = (code: string): void => void process.kill(Number.parseInt(code, 10), 'SIGUSR1');
  expect(await new ExecPlugins(30_000, { ...NO_TERMINAL, show }).statusFor(user)).toEqual({});
});

test.each([
  { settings: {}, spec: { interactive: true } },
  {
    settings: { interactiveMode: 'Never', provideClusterInfo: true },
    spec: { interactive: false, cluster: { server: 'api' } },
  },
])('on a terminal, a plug-in with $settings gets $spec', async ({ settings, spec }) => {
  const { exec } = userWith(`echo '{"status":'"$KUBERNETES_EXEC_INFO}"`);
  const plugins = new ExecPlugins(30_000, { ...NO_TERMINAL, hasInput: () => true });
  const info = await plugins.statusFor(
    { name: 'user', exec: { ...exec, ...settings } },
    { server: 'api' },
  );
  expect(info).toEqual({ kind: 'ExecCredential', spec });
});

test('shows the install hint of a missing plug-in', async () => {
  const exec = { command: '/nonexistent/login', installHint: 'run az aks install-cli' };
  await expect(new ExecPlugins().statusFor({ name: 'user', exec })).rejects.toThrow(
    exec.installHint,
  );
});
