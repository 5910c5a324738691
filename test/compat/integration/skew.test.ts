import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import type { Report } from '../../../cli/src/doctor/decideReport.ts';
import { eventually } from '../../integration/operator/operatorCluster.ts';
import { hasKubernetes } from '../../support/kubernetesVersion.ts';
import { LAST_RELEASE, releasedCommandLines } from '../release.ts';
import { LEFT_OUT, SESSION } from '../skew/session.ts';
import { SkewCluster, type Version } from '../skew/skewCluster.ts';

// The recorded command of the last release and today's command, each against the other's chart and operator.

const TIMEOUT_MS = 15 * 60_000;
const PREFIX = 'mezzo-system-mezzo';
const POLICY_AND_BINDING = 'validatingadmissionpolicies,validatingadmissionpolicybindings';

let cluster: SkewCluster;

async function doctor(version: Version, ...args: readonly string[]) {
  const { code, stdout, stderr } = await cluster.mezzo(version, 'doctor', '--output=json', ...args);
  if (stdout === '') throw new Error(`mezzo doctor exited with ${code}: ${stderr}`);
  const { findings, unchecked } = JSON.parse(stdout) as Report;
  const alarms = findings
    .filter(({ severity }) => severity !== 'advice')
    .map(({ check, cases }) => `${check} ${cases.map(({ where }) => where).join()}`);
  return { code, alarms, unchecked: unchecked.flatMap(({ checks }) => checks) };
}

/** Waits until `doctor` has run every check, and raises only these alarms. */
const expectAlarms = (version: Version, code: number, ...alarms: readonly string[]) =>
  eventually('the expected report', async () => {
    expect(await doctor(version)).toEqual({ code, alarms, unchecked: [] });
    return true;
  });

const OTHER_VERSION = 'VersionsDiffer mezzo-system';

test('the session has every command of the last release, or leaves it out by name', async () => {
  const commands = (await releasedCommandLines(LAST_RELEASE)).flatMap(
    (line) => /^mezzo (.*): \d+ arguments$/.exec(line)?.[1] ?? [],
  );
  const played = [...SESSION.map(([line]) => line), ...LEFT_OUT];
  expect(commands).toContain('doctor');
  expect(commands.filter((name) => !played.some((it) => `${it} `.startsWith(`${name} `)))).toEqual(
    [],
  );
});

const step = (name: string, work: () => Promise<void>): void => test(name, work, TIMEOUT_MS);

// Before 1.34 there is no gate by a policy.
(hasKubernetes(34) ? describe : describe.skip)(`one cluster, from ${LAST_RELEASE} to today`, () => {
  beforeAll(async () => {
    cluster = await SkewCluster.start();
    await cluster.install('released', 'policy');
  }, TIMEOUT_MS);
  afterAll(() => cluster?.all.stop(), TIMEOUT_MS);

  step('the released command gives the exit codes of the session on its own release', async () => {
    await expectAlarms('released', 0);
    expect(await cluster.play('released', 'before')).toEqual([]);
  });

  step("today's command gives them on that release", async () => {
    await expectAlarms('today', 0, OTHER_VERSION);
    expect(await cluster.play('today', 'early')).toEqual([]);
  });

  step("today's doctor finds a deleted policy of that release", async () => {
    await cluster.kubectl('delete', POLICY_AND_BINDING, `${PREFIX}-pod-rules`);
    const { code, alarms } = await doctor('today');
    expect([code, alarms[0]]).toEqual([1, expect.stringMatching(/^PolicyMissing .*pod-rules$/)]);
  });

  step("the released command gives them on today's chart and operator", async () => {
    await cluster.install('today', 'policy');
    await expectAlarms('released', 0, OTHER_VERSION);
    expect(await cluster.play('released', 'late')).toEqual([]);
  });

  step('with the webhook as the gate, neither doctor raises a false alarm', async () => {
    await cluster.install('today', 'webhook');
    await expectAlarms('released', 0, OTHER_VERSION);
    await expectAlarms('today', 0);
  });

  step('both commands report the same usage, which both operators have recorded', async () => {
    const period = ['--from=2020-01-01', '--to=2100-01-01', '--output=json'];
    const rolesOf = async (version: Version) => {
      const { stdout } = await cluster.mezzo(version, 'usage', ...period);
      return (JSON.parse(stdout) as { readonly roles: readonly { role: string }[] }).roles;
    };
    // The operator may record more between the two calls.
    await eventually('equal reports', async () => {
      const released = await rolesOf('released');
      expect(released.map(({ role }) => role)).toEqual(expect.arrayContaining(['early', 'late']));
      expect(await rolesOf('today')).toMatchObject([...released]);
      return true;
    });
  });

  step("today's doctor finds any deleted policy or binding of today's release", async () => {
    await cluster.kubectl('delete', POLICY_AND_BINDING, `${PREFIX}-volumes`);
    await cluster.kubectl('delete', 'validatingadmissionpolicybindings', `${PREFIX}-jobs`);
    // The other object still has the list.
    await cluster.kubectl('delete', 'flowschemas', `${PREFIX}-leader-election`);
    await expectAlarms('today', 1, `PolicyMissing ${PREFIX}-volumes,${PREFIX}-jobs`);
  });

  step('it guesses nothing for a user who may read the policies, but not the list', async () => {
    const read = ['--verb=list', `--resource=${POLICY_AND_BINDING}`];
    await cluster.kubectl('create', 'clusterrole', 'policies', ...read);
    await cluster.kubectl(
      'create',
      'clusterrolebinding',
      'ann',
      '--clusterrole=policies',
      '--user=ann',
    );
    expect(await doctor('today', '--as=ann')).toEqual({
      code: 1,
      alarms: [],
      unchecked: expect.arrayContaining(['PolicyMissing', 'GateMissing', 'CrdMissing']),
    });
  });
});
