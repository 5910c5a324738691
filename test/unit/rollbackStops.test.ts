import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { EARLIER_RELEASES } from '../../cli/src/earlierReleases.ts';
import { BEHAVIOURS, IN_EVERY_RELEASE } from '../../cli/src/rollback/behaviours.ts';
import { cautionsFor } from '../../cli/src/rollback/cautions.ts';
import { behavioursLostBy, decideStops, isBefore } from '../../cli/src/rollback/decideStops.ts';
import type { ClusterFacts } from '../../cli/src/rollback/facts.ts';
import { type OperatorDeployment, topLevelReclaimOf } from '../../cli/src/rollback/gatherFacts.ts';
import { REPOSITORY } from '../../local-cluster/support/paths.ts';
import { mezzoWith } from '../support/fakeKubectl.ts';

// What the earlier operators really do is tested in test/compat/simulation/rollback.test.ts.

const VERSIONS = EARLIER_RELEASES.map(({ version }) => version);
const NOW_MS = Date.parse('2027-01-01T12:00:00Z');

function guest(terms: object = {}, more: { annotations?: object; qosClass?: string } = {}) {
  const admitted = {
    uid: 'p',
    role: 'a',
    tier: 'preemptible',
    priority: 0,
    set: 'gang-a',
    ...terms,
  };
  return {
    metadata: {
      name: 'sums-0',
      namespace: 'a',
      uid: 'p',
      annotations: { 'mezzo.dev/admitted-as': JSON.stringify(admitted), ...more.annotations },
      ownerReferences: [{ kind: 'Job', name: 'sums', uid: 'j', controller: true }],
    },
    spec: { nodeName: 'one', containers: [] },
    status: { phase: 'Running', startTime: '2027-01-01T11:00:00Z', qosClass: more.qosClass },
  };
}

const role = (path: string, status: object, spec: object = {}) => ({
  kind: 'Role',
  metadata: { name: path },
  spec: { path, ...spec },
  status,
});
const waiting = (spec: object, pending: object = {}, kind = 'AdhocJob') => ({
  kind,
  metadata: { name: kind === 'PodSet' ? 'gang-a' : 'next', namespace: 'a' },
  spec: { role: 'b', ...spec },
  status: { pending: { summary: 'no agent has room', position: 1, ...pending } },
});
const job = (annotations: object, activeDeadlineSeconds: number) => ({
  kind: 'Job',
  metadata: { name: 'sums', namespace: 'a', uid: 'j', annotations },
  spec: { activeDeadlineSeconds },
});

const AT_SHARE = { entitlement: { cpus: '2' }, allocated: { cpus: '2' } };
const BELOW_SHARE = { entitlement: { cpus: '2' }, allocated: { cpus: '1' } };
const CREDIT = { 'mezzo.dev/deadline-credit': '{"seconds":600}' };
const FRAMEWORK = {
  kind: 'Framework',
  metadata: { name: 'spark', namespace: 'b' },
  spec: { roles: ['b'] },
  status: { connected: true },
};
const hinted = (duration: string) => [
  guest({}, { annotations: { 'karpenter.sh/do-not-disrupt': duration } }),
];
const asking = (dominantShare: string) => ({
  objects: [FRAMEWORK, role('b', BELOW_SHARE), role('a', { dominantShare })],
});

test.each<[string, string, object, readonly string[]]>([
  ['a duration that lasts', '0.5.0', { pods: hinted('2h') }, ['AnnotationIgnored']],
  ['a duration that has run out', '0.5.0', { pods: hinted('30m') }, []],
  ['an annotation without reclaim', '0.5.0', { pods: hinted('2h'), topLevelReclaim: 'Never' }, []],
  ['an annotation that it knows', '0.5.0', { pods: hinted('true') }, []],
  ['a release without reclaim', '0.2.0', { pods: hinted('true') }, []],
  [
    'a Burstable borrower',
    '0.5.0',
    { pods: [guest({ tier: 'revocable' }, { qosClass: 'Burstable' })] },
    ['BorrowerUnlimited'],
  ],
  [
    'a BestEffort borrower',
    '0.5.0',
    { pods: [guest({ tier: 'revocable' }, { qosClass: 'BestEffort' })] },
    [],
  ],
  [
    'a wait that is not in the deadline yet',
    '0.4.0',
    { owners: [job(CREDIT, 3600)] },
    ['DeadlineNotExtended'],
  ],
  [
    'a wait that is in the deadline',
    '0.4.0',
    { owners: [job({ ...CREDIT, 'mezzo.dev/own-deadline-seconds': '3600' }, 4200)] },
    [],
  ],
  [
    'waiting production work',
    '0.1.0',
    { objects: [waiting({ tier: 'production' })] },
    ['MayBeEvicted'],
  ],
  [
    'a higher priority',
    '0.5.0',
    { objects: [waiting({ role: 'a', priority: 1 })] },
    ['MayBeEvicted'],
  ],
  ['an equal priority', '0.5.0', { objects: [waiting({ role: 'a' })] }, []],
  [
    'a role below its share',
    '0.5.0',
    { objects: [waiting({}), role('b', BELOW_SHARE)] },
    ['MayBeEvicted'],
  ],
  [
    'the same without a guarantee to reclaim',
    '0.5.0',
    { objects: [waiting({}), role('b', BELOW_SHARE)], topLevelReclaim: 'Guarantee' },
    [],
  ],
  [
    'an unmet guarantee',
    '0.5.0',
    {
      objects: [waiting({}), role('b', { ...BELOW_SHARE, guaranteed: { cpus: '2' } })],
      topLevelReclaim: 'Guarantee',
    },
    ['MayBeEvicted'],
  ],
  [
    'work at the limit of its role',
    '0.5.0',
    { objects: [waiting({ tier: 'production' }, { summary: 'role b is at its limit: …' })] },
    [],
  ],
  [
    'a usage history that it knows',
    '0.5.0',
    { objects: [waiting({}), role('b', { ...AT_SHARE, pastUse: [{}] })] },
    [],
  ],
  [
    'a usage history that it lacks',
    '0.4.0',
    { objects: [waiting({}), role('b', { ...AT_SHARE, pastUse: [{}] })] },
    ['MayBeEvicted'],
  ],
  [
    'a role whose parent has its share',
    '0.5.0',
    { objects: [waiting({ role: 'b/c' }), role('b', AT_SHARE), role('b/c', BELOW_SHARE)] },
    [],
  ],
  ['a framework beside a small role', '0.5.0', asking('20%'), []],
  ['a framework beside a large role', '0.5.0', asking('80%'), ['MayBeEvicted']],
  [
    'an incomplete gang',
    '0.5.0',
    { objects: [waiting({ role: 'a' }, {}, 'PodSet')] },
    ['GangIncomplete'],
  ],
])('judges %s for a rollback to %s', (_what, version, given, reasons) => {
  const none = { objects: [], owners: [], topLevelReclaim: 'FairShare', nowMs: NOW_MS };
  const facts = { ...none, pods: [guest()], ...given } as object as ClusterFacts;
  expect(
    decideStops(facts, version).map(({ reason, name, tasks }) => [reason, name, tasks]),
  ).toEqual(reasons.map((reason) => [reason, 'sums', ['sums-0']]));
});

const operatorWith = (args: readonly string[]): OperatorDeployment => ({
  kind: 'Deployment',
  metadata: { name: 'mezzo-operator' },
  spec: { template: { spec: { containers: [{ args }] } } },
});

test.each<[readonly (readonly string[])[], string | undefined]>([
  [[], undefined],
  [[['--reclaim-after-seconds', '5']], 'Never'],
  [[['--reclaim', 'Guarantee', '--reclaim=FairShare']], 'FairShare'],
  [[['--reclaim', 'Guarantee'], []], 'Guarantee'],
])('reads the policy of the operators %j', (operators, policy) => {
  expect(topLevelReclaimOf(operators.map((args) => operatorWith(args)))).toBe(policy);
});

test('a list that the user may not read gives no clean answer', async () => {
  const crd = {
    kind: 'CustomResourceDefinition',
    metadata: { name: 'roles.mezzo.dev' },
    spec: { group: 'mezzo.dev', scope: 'Cluster', names: { kind: 'Role', plural: 'roles' } },
  };
  const kubectl = `case "$2" in
    customresourcedefinitions) echo '${JSON.stringify(crd)}';;
    */pods*) echo 'Error from server (Forbidden): pods is forbidden' >&2; exit 1;;
    *) echo '{"items":[]}';;
  esac`;
  const { code, stdout } = await mezzoWith(kubectl, { args: ['check-rollback', '0.5.0'] });
  expect(stdout).toMatch(/^This command cannot know what 0.5.0 would do.*\nList +pods +NotRead/s);
  expect(code).toBe(1);
}, 60_000);

test('the release after each earlier one lists its behaviours, as test/compat/README.md asks', () => {
  const listed = Object.keys(BEHAVIOURS);
  expect(listed.slice(0, -1)).toEqual(VERSIONS.slice(1));
  expect(isBefore(VERSIONS.at(-1) ?? '', listed.at(-1) ?? '')).toBe(true);
});

const pageOf = (path: string): string =>
  readFileSync(join(REPOSITORY, 'docs', path), 'utf8').replaceAll('`', '');

test('the manual gives the releases and the remedy of each harm as the command does', () => {
  const rows = [...Object.values(BEHAVIOURS).flat(), ...IN_EVERY_RELEASE];
  const expected = rows.map(({ reason, remedy }) => {
    const versions = VERSIONS.filter((it) =>
      behavioursLostBy(it).some((row) => row.reason === reason),
    );
    return `${reason} | ${[...new Set([versions[0], versions.at(-1)])].join(' to ')} | ${remedy}`;
  });
  const table = pageOf('guide/upgrade.md').matchAll(
    /^\| ([A-Z]\w+ \| 0\.[^|]+) \|[^|]+(\| [^|]+) \|$/gm,
  );
  expect(new Set([...table].map(([, first, last]) => `${first} ${last}`))).toEqual(
    new Set(expected),
  );
});

test.each([
  ['0.5.0', 'maxUnavailable: 100%'],
  ['0.5.0', 'two replicas'],
  ['0.5.0', '5m of CPU and 64 MiB'],
  ['0.4.0', 'PreemptionBlocked'],
  ['0.4.0', 'helm history'],
])('for %s, command and manual both advise on "%s"', (version, words) => {
  const cautions = EARLIER_RELEASES.filter((it) => it.version === version).flatMap((release) =>
    cautionsFor(release, { pods: [] }),
  );
  expect(cautions.join(' ')).toContain(words);
  expect(pageOf('guide/upgrade.md').split('## Roll back')[1]).toContain(words);
});
