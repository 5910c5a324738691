import { expect, test } from '@jest/globals';
import { ExecPlugins } from './execPlugins.ts';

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
  await expect(new ExecPlugins().statusFor(userWith('echo denied >&2; exit 1'))).rejects.toThrow(
    /^the exec plug-in \/bin\/sh failed: denied$/,
  );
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
