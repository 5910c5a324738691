import { expect, test } from '@jest/globals';
import { sumOf } from '../../../common/model/resources.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import * as fc from '../../../test/support/fastCheck.ts';
import { silentLog } from '../../../test/support/frameworkHarness.ts';
import { ended, RUNNING, type TaskShape, taskPod } from '../../../test/support/operatorWorld.ts';
import { differenceIn } from '../../../test/support/recount/recountTaskSums.ts';
import { Cache } from '../runtime/cache.ts';
import { atOnce } from '../runtime/inSlices.ts';
import { taskViewOf } from '../tasks/taskView.ts';
import { ledgerOf } from './ledger.ts';
import { taskChanges } from './taskChanges.ts';
import { auditTaskTable, taskTableOf } from './taskTable.ts';

function scene() {
  const pods = new Cache<Pod>({ log: silentLog });
  let version = 0;
  const apply = (shape: TaskShape, kind: 'modified' | 'deleted' = 'modified'): void => {
    const metadata = { ...shape.metadata, resourceVersion: `${++version}` };
    pods.applyWatch({ kind, object: taskPod({ ...shape, metadata }) });
  };
  return { pods, apply, table: taskTableOf(pods) };
}

const STEP = fc.record({
  kind: fc.constantFrom('modified', 'modified', 'deleted', 'measured', 'measured', 'unmeasured'),
  instance: fc.nat(2),
  role: fc.constantFrom('eng', 'eng/web'),
  tier: fc.constantFrom('production', 'preemptible'),
  agent: fc.constantFrom('node-1', 'node-2'),
  cpus: fc.constantFrom('1', '2'),
  status: fc.constantFrom(RUNNING, RUNNING, ended(0)),
  cpuMillis: fc.nat(500),
});

test('the sums equal a recount after any changes of Pods and of their usage', () => {
  fc.assert(
    fc.property(fc.array(STEP, { minLength: 30 }), (steps) => {
      const { pods, apply, table } = scene();
      for (const { kind, cpuMillis, ...shape } of steps) {
        const usage = { uid: `uid-shop-${shape.instance}-0`, cpuMillis, memoryBytes: cpuMillis };
        if (kind === 'modified' || kind === 'deleted') apply(shape, kind);
        else table.row(usage.uid)?.measure(kind === 'measured' ? usage : undefined);
        const { tasks } = ledgerOf(pods.list(), []);
        const unmeasured = tasks.filter(({ pod }) => !table.row(pod.metadata.uid)?.used);
        expect(differenceIn(table, tasks)).toBeUndefined();
        expect(table.sums.subtrees.of('eng').unmeasured ?? {}).toEqual(
          sumOf(unmeasured.map((task) => task.resources)),
        );
      }
    }),
  );
});

test('the table agrees with the cache inside a handler that changes the cache', () => {
  const { pods, apply, table } = scene();
  const seen: number[] = [];
  pods.subscribe(() => {
    if (pods.size === 1) apply({ instance: 1 });
    seen.push(table.sums.roles.of('web').tasks);
  });
  apply({});
  expect(seen).toEqual([2, 2]);
});

test.each([
  ['task', {}, ['charge', 'room']],
  ['Pod that no role pays for', { labels: {} }, ['room']],
])('subscribers hear only of the start, the resize and the end of a %s', (_, metadata, each) => {
  const { pods, apply } = scene();
  const heard: string[] = [];
  for (const name of ['charge', 'room'] as const)
    taskChanges(pods, name).subscribe(() => heard.push(name));
  for (const shape of [{}, { status: RUNNING }, { cpus: '2' }, { status: ended(0) }])
    apply({ ...shape, metadata });
  apply({ metadata }, 'deleted');
  expect(heard).toEqual([...each, ...each, ...each]);
});

test('the audit reports and repairs a wrong sum', () => {
  const { pods, apply, table } = scene();
  apply({});
  table.sums.count(taskViewOf(taskPod()), undefined, 1);
  expect(atOnce(auditTaskTable(pods))).toContainEqual(
    expect.stringMatching(/^role web: .*"tasks":2.*, not .*"tasks":1/),
  );
  expect(table.sums.roles.of('web').tasks).toBe(1);
});

test('the audit does not take a change between its steps for a difference', () => {
  const { pods, apply } = scene();
  apply({});
  const steps = auditTaskTable(pods);
  steps.next();
  apply({ instance: 1 });
  expect(atOnce(steps)).toEqual([]);
});
