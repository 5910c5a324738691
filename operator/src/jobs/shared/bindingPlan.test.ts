import { beforeEach, expect, test } from '@jest/globals';
import { AGENT_GATE, ANNOTATION } from '../../../../common/model/labels.ts';
import type { Toleration } from '../../../../common/model/taints.ts';
import { NODES } from '../../../../common/schema/kubeKinds.ts';
import type { Node } from '../../../../common/schema/kubeObjects.ts';
import { API_VERSION } from '../../../../common/schema/mezzoKinds.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { nodeOf, OperatorWorld, taskPod } from '../../../../test/support/operatorWorld.ts';
import { type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import { bindingPlanOf } from './bindingPlan.ts';

const JOB = { apiVersion: API_VERSION, kind: 'ServiceJob', name: 'shop', uid: 'uid-shop' };
const NOW_MS = Date.parse('2026-01-01T00:00:00Z');

/** A task that was placed on node-1 and not yet handed over to kube-scheduler. */
function gatedTask(tolerations: readonly Toleration[] = []): TaskView {
  const annotations = { [ANNOTATION.agent]: 'node-1' };
  const pod = taskPod({ annotations, hash: 'now', metadata: { ownerReferences: [JOB] } });
  const { containers } = pod.spec;
  const schedulingGates = [{ name: AGENT_GATE }];
  return taskViewOf({ ...pod, spec: { containers, tolerations, schedulingGates } });
}

let all: OperatorWorld;
beforeEach(() => {
  all = new OperatorWorld(new FakeClock());
});

const makeNode = (spec: NonNullable<Node['spec']> = {}): Node =>
  all.api.create(NODES, nodeOf('node-1', { cpu: '4' }, { spec }));

const cordoned = { unschedulable: true };
const tainted = { taints: [{ key: 'gpu', effect: 'NoSchedule' as const }] };

test.each<[string, NonNullable<Node['spec']>, readonly Toleration[], string | undefined]>([
  ['schedulable is handed over to kube-scheduler', {}, [], undefined],
  ['cordoned is killed', cordoned, [], 'NodeCordoned'],
  [
    'cordoned is handed over if the task tolerates the cordon',
    cordoned,
    [{ key: 'node.kubernetes.io/unschedulable', operator: 'Exists' }],
    undefined,
  ],
  ['tainted is killed', tainted, [], 'NodeTainted'],
  [
    'tainted is handed over if the task tolerates the taint',
    tainted,
    [{ key: 'gpu', operator: 'Exists' }],
    undefined,
  ],
])('a task whose agent is %s', (_state, spec, tolerations, fault) => {
  makeNode(spec);
  const task = gatedTask(tolerations);
  const plan = bindingPlanOf(all.world, { tasks: [task], templateHash: 'now', nowMs: NOW_MS });
  expect(plan.handOvers).toEqual(fault === undefined ? [task] : []);
  expect(plan.kills.map(({ why }) => why)).toEqual(
    fault === undefined ? [] : [`node node-1 takes no new tasks: ${fault}`],
  );
});

test.each<[string, readonly string[]]>([
  ['now', ['the claim is gone']],
  ['next', []],
])(
  "kills an unscheduled task for a broken claim only if the task's own template uses that claim: %s",
  (templateHash, whys) => {
    makeNode();
    const claims = { fault: 'the claim is gone', oneByOne: false, constraints: [] };
    const facts = { tasks: [gatedTask()], templateHash, nowMs: NOW_MS };
    const { kills } = bindingPlanOf(all.world, facts, { claims });
    expect(kills.map(({ why }) => why)).toEqual(whys);
  },
);

test('does not kill a waiting task just because the operator cannot read its claim', () => {
  makeNode();
  const fault = 'Mezzo may not get storageclasses';
  const claims = { fault, exceptWaiting: true, oneByOne: false, constraints: [] };
  const facts = { tasks: [gatedTask()], templateHash: 'now', nowMs: NOW_MS };
  expect(bindingPlanOf(all.world, facts, { claims }).kills).toEqual([]);
});
