import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { ROLES } from '../../../common/schema/mezzoKinds.ts';
import { admitNamespace } from '../../../local-cluster/up/gate.ts';
import { NAMESPACE } from './operatorCluster.ts';
import { CaseCluster, PLAIN } from './samePods/caseCluster.ts';
import { type DrawnCase, drawCases, VARIANTS } from './samePods/drawCases.ts';

// The real kube-scheduler gets generated Pods while no operator runs. Those that it binds are then
// created again on the same nodes, in an admitted namespace.
// MEZZO_SEED=N draws other cases, and MEZZO_CASES=N sets how many of them combine several fields.

const SEED = process.env['MEZZO_SEED'] ?? '1';
const MIXED = Number(process.env['MEZZO_CASES'] ?? 80);
/** A run ends at the latest when no Pod has been bound for this long. */
const PATIENCE_MS = 45_000;
/** Only these variants need a release without a node. In other cases it hides a misread field. */
const NEEDS_SCHEDULER = /preempts|not ready|extender/;

let stage: CaseCluster;
beforeAll(async () => {
  stage = await CaseCluster.start();
  await stage.setUp();
}, 600_000);
afterAll(() => stage?.stop());

/** Runs the cases, and returns those whose Pod is not bound. `mayStay` ends the run sooner. */
async function unboundOf(
  cases: readonly DrawnCase[],
  namespace: string,
  mayStay: (drawn: DrawnCase, pod: Pod) => boolean,
) {
  await stage.submit(cases, namespace);
  for (let [count, sinceMs] = [cases.length, Date.now()]; ; await sleep(1_000)) {
    const pods = await stage.step(namespace);
    const left = cases.flatMap((drawn) =>
      pods.filter(({ metadata }) => metadata.name === drawn.id).map((pod) => ({ drawn, pod })),
    );
    if (left.length < count) [count, sinceMs] = [left.length, Date.now()];
    const patienceMs = left.every(({ drawn, pod }) => mayStay(drawn, pod)) ? 3_000 : PATIENCE_MS;
    if (count === 0 || Date.now() - sinceMs > patienceMs) return left;
  }
}

const titleOf = ({ id, variants }: DrawnCase): string => `${id} (${variants.join('; ')})`;
const refusalOf = ({ status }: Pod) =>
  status?.conditions?.find(({ reason }) => reason === 'Unschedulable')?.message;

test(`a Pod that is bound without Mezzo is bound in a role without a limit or rival (seed ${SEED})`, async () => {
  const { all } = stage;
  const cases = drawCases(SEED, MIXED);
  // Combined fields may contradict each other.
  const refused = await unboundOf(
    cases,
    PLAIN,
    ({ variants }, pod) => variants.length > 1 && refusalOf(pod) !== undefined,
  );
  const bound = cases.filter((each) => !refused.some(({ drawn }) => drawn === each));
  await stage.deletePods();

  await all.make(ROLES, 'web', { path: 'web' });
  await all.cluster.kubectl(['annotate', 'namespace', NAMESPACE, 'mezzo.dev/role=web']);
  await all.startOperator();
  await admitNamespace(all.cluster, NAMESPACE);
  const stuck: string[] = [];
  for (const { drawn, pod } of await unboundOf(bound, NAMESPACE, () => false)) {
    const why =
      refusalOf(pod) ?? (await all.notesOn(drawn.id)).findLast((note) => !note.includes('Schedul'));
    stuck.push(`${titleOf(drawn)}: ${why}`);
  }

  const untried = VARIANTS.filter((name) => !bound.some(({ variants }) => variants.includes(name)));
  const unplaced = await stage.unplacedIn(NAMESPACE);
  const misread = bound
    .filter(({ id }) => unplaced.includes(id))
    .map(titleOf)
    .filter((title) => !NEEDS_SCHEDULER.test(title));
  expect({ stuck, misread, untried }).toEqual({ stuck: [], misread: [], untried: [] });
  expect(refused.length).toBeLessThanOrEqual(MIXED / 4);
}, 900_000);
