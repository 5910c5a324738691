import { setTimeout as sleep } from 'node:timers/promises';
import { NAMESPACE_ROLE } from '../../common/model/guest.ts';
import { ANNOTATION } from '../../common/model/labels.ts';
import { ROLES } from '../../common/schema/mezzoKinds.ts';
import { startTestCluster } from '../../local-cluster/testCluster.ts';
import { admitNamespace } from '../../local-cluster/up/gate.ts';
import { OperatorCluster } from '../../test/integration/operator/operatorCluster.ts';
import { NODE_FLAGS, report } from '../harness.ts';
import { round } from '../statistics.ts';
import type { PodObject } from './benchPods.ts';
import { GUEST_NAMESPACE, GuestLoad, type GuestSetup } from './guestLoad.ts';
import { type Leg, MAX_RESTS, MAX_RESTS_AT_FIRST } from './legs.ts';
import {
  REST_MS,
  readMetrics,
  requestsPerTask,
  requestsWhenIdle,
  writesIn,
} from './operatorRequests.ts';
import { quantileBound } from './quantileBound.ts';

// Each leg has a fresh cluster. So both are equally warm, and the comparison does not pay for the
// chart's admission policies.

const ROLE = 'bench';

const isOnNominatedNode = ({ metadata, spec }: PodObject): boolean =>
  metadata.annotations?.[ANNOTATION.agent] === spec.nodeName;

/** Measures Pods that the chart gates, the operator admits and kube-scheduler binds. */
export async function throughGate(setup: GuestSetup) {
  report('gated: starts and warms up');
  const { tasks, nodes } = setup;
  const all = await OperatorCluster.start({ fakeNodes: nodes, chart: true });
  const load = new GuestLoad(all.cluster, setup);
  try {
    await load.checkRoom();
    await all.make(ROLES, ROLE, { path: ROLE });
    await all.cluster.kubectl(['annotate', 'ns', GUEST_NAMESPACE, `${NAMESPACE_ROLE}=${ROLE}`]);
    const { metricsUrl, process } = await all.startOperator('operator', [], { flags: NODE_FLAGS });
    await admitNamespace(all.cluster, GUEST_NAMESPACE);
    await requestsWhenIdle(metricsUrl, MAX_RESTS_AT_FIRST);
    await load.warmUp(process);
    const requestsBefore = await requestsWhenIdle(metricsUrl, MAX_RESTS);
    const before = await readMetrics(metricsUrl);
    const leg = await load.measure();
    const requestsAfter = await requestsWhenIdle(metricsUrl, MAX_RESTS);
    const after = await readMetrics(metricsUrl);
    return {
      writesPerPod: round((writesIn(requestsAfter) - writesIn(requestsBefore)) / tasks, 4),
      onNominatedNode: round(
        (await load.measuredPods()).filter(isOnNominatedNode).length / tasks,
        4,
      ),
      releaseP95AtMostSeconds: quantileBound('mezzo_pod_release_seconds', 0.95, { before, after }),
      requests: requestsPerTask(requestsBefore, requestsAfter, tasks),
      ...leg,
    };
  } finally {
    await load.stop();
    await all.stop();
  }
}

/** Measures the same Pods on a cluster without Mezzo. */
export async function withoutMezzo(setup: GuestSetup): Promise<Leg> {
  report(`${setup.admitsItself ? 'bare release' : 'ungated'}: starts and warms up`);
  const cluster = await startTestCluster({ fakeNodes: setup.nodes });
  const load = new GuestLoad(cluster, setup);
  try {
    await load.warmUp();
    await sleep(REST_MS);
    return await load.measure();
  } finally {
    await load.stop();
    await cluster.stop();
  }
}
