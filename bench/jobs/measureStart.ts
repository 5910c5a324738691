import {
  NAMESPACE,
  type OperatorCluster,
} from '../../test/integration/operator/operatorCluster.ts';
import { firstOf } from '../launch/benchPods.ts';
import { untilNone } from '../launch/until.ts';
import { round } from '../statistics.ts';
import type { JobFleet } from './jobFleet.ts';
import { measured } from './phase.ts';
import { measureRawStart, RAW } from './rawPods.ts';

/** The folders in etcd of what a fleet leaves. Owners come last, so that no collector starts. */
const STORED = ['pods', 'controllerrevisions', 'mezzo.dev/servicejobs'];

/**
 * One more turn: starts the jobs, then the same Pods directly. Both are removed in etcd, since a
 * deletion would take longer than the turn.
 */
export async function measureStart(fleet: JobFleet, all: OperatorCluster) {
  const empty = async (namespace: string): Promise<void> => {
    for (const folder of STORED) {
      await all.cluster.emptyEtcd(`/registry/${folder}/${namespace}/`);
      await untilNone(`empty ${namespace}`, () => firstOf(fleet.asking, namespace));
    }
  };
  const start = await measured(fleet, all.cluster.dir, 'start');
  const pods = await fleet.pods();
  await fleet.operator.process.stop();
  await empty(NAMESPACE);
  const raw = await measureRawStart(fleet, all, pods);
  await empty(RAW);
  await all.cluster.compactEtcd();
  return { ratioRaw: round(raw.seconds / start.seconds) };
}
