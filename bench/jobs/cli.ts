import { join } from 'node:path';
import { ROLES } from '../../common/schema/mezzoKinds.ts';
import type { FlagValues } from '../../common/system/commandLine.ts';
import { bundle } from '../../images/bundle.ts';
import { OperatorCluster } from '../../test/integration/operator/operatorCluster.ts';
import { CONTAINER_HEAP, COUNT, FAKE_NODES, NODE_FLAGS, report, runBenchmark } from '../harness.ts';
import { QUIET_NODES } from '../launch/quietNodes.ts';
import { JobFleet, LATER_WARM_UP } from './jobFleet.ts';
import { measureFleet } from './measureFleet.ts';
import { measureJob } from './measureJob.ts';
import { measureStart } from './measureStart.ts';

const FLAGS = {
  tasks: { type: COUNT, default: 4000, help: 'Start and delete one job with N instances.' },
  jobs: {
    type: COUNT,
    help: 'Instead, start and update N jobs, restart the operator, and delete them.',
  },
  instances: { type: COUNT, default: 20, help: 'Instances of each job of --jobs.' },
  turns: {
    type: COUNT,
    default: 1,
    help: 'Measure the start and its comparison N times, in turns.',
  },
  nodes: { type: FAKE_NODES, default: 'fake:100', help: 'Nodes.' },
} as const;

type Flags = FlagValues<typeof FLAGS>;

/**
 * Lease duration. It is long enough for the operator to keep its lease while the benchmark loads
 * the machine.
 */
const LEASE_SECONDS = '60';

async function measure(flags: Flags): Promise<object> {
  report(`starts a cluster with ${flags.nodes} nodes`);
  const all = await OperatorCluster.start({
    chart: true,
    fakeNodes: flags.nodes,
    relaysWatches: true,
    ...QUIET_NODES,
  });
  try {
    return {
      ...(await measureOn(all, flags)),
      nodesRenewLeaseSeconds: QUIET_NODES.nodeLeaseSeconds / 4,
    };
  } finally {
    await all.stop();
  }
}

async function measureOn(
  all: OperatorCluster,
  { tasks, jobs, instances, turns }: Flags,
): Promise<object> {
  const isOneJob = jobs === undefined;
  const size = isOneJob ? { jobs: 1, instances: tasks } : { jobs, instances };
  const [program] = await bundle(join(all.cluster.dir, 'dist'), {
    operator: 'operator/src/main.ts',
  });
  const startOperator = () =>
    all.startOperator('operator', ['--lease-seconds', LEASE_SECONDS], {
      flags: [CONTAINER_HEAP, ...NODE_FLAGS],
      program: program?.path ?? '',
    });
  const withFleet = async <T>(
    turn: (fleet: JobFleet, on: OperatorCluster) => Promise<T>,
    warmUp?: number,
  ): Promise<T> => {
    const fleet = await JobFleet.on(all, size, startOperator, warmUp);
    const result = await turn(fleet, all).finally(() => fleet.close());
    report(`turn ended after ${Math.round(process.uptime())} s: ${JSON.stringify(result)}`);
    return result;
  };
  await all.make(ROLES, 'web', { path: 'web' });
  const figures = await withFleet<{ ratioRaw: number }>(isOneJob ? measureJob : measureFleet);
  const ratiosRaw = [figures.ratioRaw];
  while (ratiosRaw.length < turns)
    ratiosRaw.push((await withFleet(measureStart, LATER_WARM_UP)).ratioRaw);
  return { ratiosRaw, ...figures };
}

await runBenchmark({
  name: 'jobs',
  description:
    'Measures how fast the instances of jobs start and are deleted, on a real API server.',
  flags: FLAGS,
  measure,
});
