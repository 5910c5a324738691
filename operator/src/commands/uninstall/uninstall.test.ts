import { expect, test } from '@jest/globals';
import { ADMISSION_GATE } from '../../../../common/model/guest.ts';
import { AGENT_GATE } from '../../../../common/model/labels.ts';
import { CONFIG_MAPS, NODES, PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Node, Pod } from '../../../../common/schema/kubeObjects.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { silentLog } from '../../../../test/support/frameworkHarness.ts';
import { OperatorWorld, taskPod } from '../../../../test/support/operatorWorld.ts';
import { asBorrower } from '../../tasks/borrowerShape.ts';
import { REVOCABLE_CPU, REVOCABLE_MEMORY } from '../../tasks/taskView.ts';
import { parseUninstallFlags } from './command.ts';
import { uninstall } from './uninstall.ts';

const OPTIONS = {
  namespace: 'mezzo-system',
  deployment: 'mezzo-operator',
  lease: 'mezzo-operator',
  tasks: 'keep',
  stopTimeoutMs: 0,
} as const;

test('reads options from environment variables', () => {
  const args = ['--namespace', 'ns', '--deployment', 'd'];
  const environment = {
    MEZZO_OPERATOR_PODS: 'a=b',
    MEZZO_UNINSTALL_JOB: 'hook',
    MEZZO_UNINSTALL_JOB_SECONDS: '7',
  };
  expect(parseUninstallFlags(args, environment)).toMatchObject({
    ok: true,
    value: { podLabels: 'a=b', job: { name: 'hook', seconds: 7 } },
  });
  const given = [...args, '--operator-pods=c=d', '--job=other', '--job-seconds=8'];
  expect(parseUninstallFlags(given, environment)).toMatchObject({
    value: { podLabels: 'c=d', job: { name: 'other', seconds: 8 } },
  });
});

test.each([
  ['1e+06', 1_000_000],
  ['120.0', 120],
  ['1000000000', 1_000_000_000],
  ['1.5', undefined],
  ['-1', undefined],
])('parses the seconds value %s as %s', (given, seconds) => {
  const args = ['--namespace=ns', '--deployment=d', '--job=j', `--job-seconds=${given}`];
  const parsed = parseUninstallFlags([...args, `--stop-timeout-seconds=${given}`]);
  expect(parsed.ok ? parsed.value.job?.seconds : undefined).toBe(seconds);
});

test("removes Mezzo's scheduling gate from task Pods and keeps other gates", async () => {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  const pod = taskPod({});
  const { nodeName: _none, ...spec } = pod.spec;
  const other = { name: 'queue.example.com/admission' };
  all.pod({ ...pod, spec: { ...spec, schedulingGates: [{ name: AGENT_GATE }, other] } });
  await uninstall({ api: all.kube, clock, log: silentLog }, OPTIONS);
  const [left] = [...all.api.all(PODS)] as Pod[];
  expect(left?.spec.schedulingGates).toEqual([other]);
});

test.each([
  {
    borrower: 'waits at the gate',
    spec: { schedulingGates: [{ name: ADMISSION_GATE }] },
    left: '4000',
  },
  { borrower: 'has no gate and no node', spec: {}, left: '4000' },
  { borrower: 'runs', spec: { nodeName: 'node-1' }, left: undefined },
])('leaves $left of idle CPU on the nodes if a revocable Pod $borrower', async ({ spec, left }) => {
  const clock = new FakeClock();
  const { api, kube } = new OperatorWorld(clock);
  const node = api.create(NODES, { metadata: { name: 'node-1' } });
  const amounts = { cpu: '4', [REVOCABLE_CPU]: '0', [REVOCABLE_MEMORY]: '0' };
  const status = { capacity: amounts, allocatable: amounts };
  await kube.patch(NODES, node.metadata, 'merge', { status }, { subresource: 'status' });
  const containers = [{ name: 'a', image: 'a', resources: { requests: { cpu: '1' } } }];
  const metadata = { namespace: 'default', name: 'borrower' };
  api.create(PODS, { metadata, spec: asBorrower({ ...spec, containers }) } as Pod);
  await uninstall({ api: kube, clock, log: silentLog }, OPTIONS);
  const expected = { cpu: '4', ...(left && { [REVOCABLE_CPU]: left }) };
  expect((await kube.get<Node>(NODES, node.metadata)).status).toEqual({
    capacity: expected,
    allocatable: expected,
  });
  expect([...api.all(PODS)]).toHaveLength(1);
});

test('deletes the stored measurements, and no other ConfigMap', async () => {
  const clock = new FakeClock();
  const { api, kube } = new OperatorWorld(clock);
  for (const name of ['mezzo-sizing-15', 'mezzo-past-use', 'other'])
    api.create(CONFIG_MAPS, { metadata: { namespace: OPTIONS.namespace, name } });
  await uninstall({ api: kube, clock, log: silentLog }, OPTIONS);
  expect([...api.all(CONFIG_MAPS)]).toMatchObject([{ metadata: { name: 'other' } }]);
});
