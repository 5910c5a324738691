import { expect, test } from '@jest/globals';
import type { ChangePreview } from '../../common/schema/changePreview.ts';
import { settingsIn } from './operator/findOperator.ts';
import { exitCodeOf } from './whatIf.ts';
import { changeIn } from './whatIfChange.ts';
import { describePreview } from './whatIfChangeText.ts';

const object = (apiVersion: string, kind: string) => ({
  apiVersion,
  kind,
  metadata: { name: 'x' },
});
const pod = { pod: 'a/web-1', workload: 'Deployment/a/web', role: 'a', node: 'n1' };
const victims = [{ ...pod, rule: 'Drain', why: 'a window', afterSeconds: 3 }];
const refused = [{ object: 'Quota a', reason: 'RoleNotFound', message: 'no such role' }];
const gaps = (mayEvict: boolean) => [{ what: `frameworks ${mayEvict}`, mayEvict }];
const calm: ChangePreview = { victims: [], refused: [], notSimulated: gaps(false) };
const answer = { running: 0, wanted: 1, asked: 1, starts: [] };

test("a change has Mezzo's Roles but not those of RBAC, and names what it leaves out", () => {
  const [role, ofRbac] = [
    object('mezzo.dev/v1alpha1', 'Role'),
    object('rbac.authorization.k8s.io/v1', 'Role'),
  ];
  expect(
    changeIn({}, [role, ofRbac, object('v1', 'Secret'), object('v1', 'LimitRange')]),
  ).toMatchObject({ objects: [role], others: ['LimitRange x'] });
  expect(changeIn({}, [ofRbac])).toBeUndefined();
});

test("refuses an unknown kind of Mezzo's API group, but none that the preview only leaves out", () => {
  const role = object('mezzo.dev/v1alpha1', 'Role');
  expect(() => changeIn({}, [role, object('mezzo.dev/v1alpha1', 'Qouta')])).toThrow('Qouta x');
  expect(changeIn({}, [role, object('mezzo.dev/v1alpha1', 'Stage')])?.objects).toEqual([role]);
});

test.each([{ reclaim: 'Always' }, { role: 'eng' }])('refuses the options %j', (options) => {
  expect(() => changeIn(options, [])).toThrow('--reclaim must be');
});

test.each([
  { name: 'a harmless change', preview: calm, exitCode: 0 },
  { name: 'an eviction', preview: { victims, refused, notSimulated: gaps(true) }, exitCode: 1 },
  { name: 'a possible eviction', preview: { ...calm, notSimulated: gaps(true) }, exitCode: 2 },
  { name: 'a refusal', preview: { refused, notSimulated: gaps(true) }, exitCode: 3 },
  { name: 'a workload that fits', answer, exitCode: 0 },
  { name: 'an uncertain workload', answer: { ...answer, uncertain: 'it competes' }, exitCode: 2 },
  {
    name: 'a workload that preempts',
    answer: {
      ...answer,
      preempts: {
        agent: 'n1',
        afterSeconds: 0,
        victims: [],
        offers: 0,
        inAll: { instances: 1, victims: 0 },
      },
    },
    exitCode: 1,
  },
])('--exit-code is $exitCode for $name', ({ answer: one, preview, exitCode }) => {
  expect(exitCodeOf({ exitCode: true }, one ? [one] : [], preview)).toEqual({ exitCode });
  expect(exitCodeOf({}, one ? [one] : [], preview)).toEqual({});
});

test('promises no Pod its place if something that was not simulated could evict it', () => {
  expect(describePreview(calm)).toMatch(/^No Pod would be evicted\./);
  expect(describePreview({ ...calm, notSimulated: gaps(true) })).toMatch(/^Pods could be evicted/);
  expect(describePreview({ ...calm, evictedAnyway: 2 })).toMatch(/^No further Pod would be/);
  expect(describePreview({ ...calm, spared: 2, keptWaiting: 3 })).toMatch(
    /would prevent: 2\.[^]*only without the change: 3\./,
  );
});

test('describes a preview', () => {
  const figures = (pods: number) => ({
    share: pods / 4,
    pods,
    allocated: { cpus: `${pods}` },
    fairShare: { cpus: '2' },
  });
  const roles = [{ role: 'a', before: figures(2), after: figures(1) }];
  const notSimulated = [...gaps(false), ...gaps(true)];
  expect(
    describePreview({ victims, starts: [], roles, refused, notSimulated }).split('\n'),
  ).toEqual([
    'Mezzo would refuse Quota a (RoleNotFound): no such role',
    '',
    '1 Pod would be evicted:',
    'POD      WORKLOAD        ROLE  NODE  RULE',
    'a/web-1  Deployment/web  a     n1    Drain',
    '',
    'No Pod would start.',
    '',
    'Roles, without -> with the change:',
    'ROLE  SHARE           PODS    CPUS    CPU FAIR SHARE',
    'a     50.0% -> 25.0%  2 -> 1  2 -> 1  2',
    '',
    'Not simulated, and could evict Pods:',
    '  - frameworks true',
    '',
    'Not simulated:',
    '  - frameworks false',
  ]);
});

test("the operator's settings come from its Pod, with the variables filled in", () => {
  const env = [{ name: 'POLICY', value: 'FairShare' }, { name: 'MEZZO_JOURNAL' }];
  const args = ['--namespace', '$(POD_NAMESPACE)', '--reclaim=$(POLICY)'];
  const metadata = {
    name: 'x',
    namespace: 'platform',
    labels: { 'app.kubernetes.io/version': '1' },
  };
  expect(
    settingsIn({ kind: 'Pod', metadata, spec: { containers: [{ name: 'operator', args, env }] } }),
  ).toEqual({
    args: ['--namespace', 'platform', '--reclaim=FairShare'],
    variables: { POLICY: 'FairShare', POD_NAMESPACE: 'platform' },
    version: '1',
  });
});

test('a name with a line break adds no line to the report', () => {
  const report = (name: string) =>
    describePreview({
      victims: [{ ...pod, workload: name, rule: 'Drain', why: name, afterSeconds: 3 }],
      refused: [{ object: name, reason: 'RoleNotFound', message: name }],
      notSimulated: [{ what: name, mayEvict: true }],
    });
  expect(report('web\r\nNo Pod would be evicted.')).toBe(report('web No Pod would be evicted.'));
});
