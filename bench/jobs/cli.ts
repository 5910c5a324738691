import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { errorMessage } from '../../common/model/errorMessage.ts';
import { endWithReader } from '../../common/system/endWithReader.ts';
import { bundle } from '../../images/bundle.ts';
import { OperatorCluster } from '../../test/integration/operator/operatorCluster.ts';
import { report } from '../launch/until.ts';
import { type FleetSize, JobFleet } from './jobFleet.ts';
import { measureFleet } from './measureFleet.ts';
import { measureJob } from './measureJob.ts';

const HELP = `npm run bench:jobs -- [flags]      measure how fast job instances start and are deleted, on a real API server with kwok nodes

  --tasks N        one job of N instances is started and deleted (4000)
  --jobs N         N jobs are started, updated, kept through a restart of the operator and deleted
  --instances N    instances per job, with --jobs (20)
  --nodes fake:M   nodes (fake:100)
  --json           one line of JSON

Then the same Pods are created and deleted directly, to compare.
Progress goes to stderr, the figures to stdout. The run fails if a phase makes no progress for five minutes.
bench/README.md explains the results. The operator is the bundle of the image, with the heap Node gives it in the chart's container.
`;

/** The heap size that Node picks in the chart's container. */
const CONTAINER_HEAP = '--max-old-space-size=512';

/**
 * Kubelets renew their leases every 10 s, which for 1,000 nodes is 100 writes a second. The API server shares its cores
 * with everything else here, so these nodes do so a tenth as often.
 */
const NODE_LEASE_SECONDS = 400;
const QUIET_NODES = {
  nodeLeaseSeconds: NODE_LEASE_SECONDS,
  controllerManagerArgs: [`--node-monitor-grace-period=${2 * NODE_LEASE_SECONDS}s`],
};

/** Long enough that the operator keeps its lease on a machine that is busy with the load. */
const LEASE_SECONDS = '60';

interface Flags {
  readonly size: FleetSize;
  /** Whether to only start and delete a single job. */
  readonly isOneJob: boolean;
  readonly nodes: number;
  readonly json: boolean;
}

function parse(argv: readonly string[]): Flags {
  const { values } = parseArgs({
    args: [...argv],
    options: {
      tasks: { type: 'string', default: '4000' },
      jobs: { type: 'string' },
      instances: { type: 'string', default: '20' },
      nodes: { type: 'string', default: 'fake:100' },
      json: { type: 'boolean', default: false },
    },
  });
  const isOneJob = values.jobs === undefined;
  const size = isOneJob
    ? { jobs: 1, instances: Number(values.tasks) }
    : { jobs: Number(values.jobs), instances: Number(values.instances) };
  const nodes = Number(/^fake:(\d+)$/.exec(values.nodes)?.[1]);
  for (const value of [size.jobs, size.instances])
    if (!Number.isSafeInteger(value) || value < 1)
      throw new Error('--tasks, --jobs and --instances must be whole numbers');
  if (!Number.isSafeInteger(nodes) || nodes < 1) throw new Error('--nodes must be fake:N');
  return { size, isOneJob, nodes, json: values.json };
}

async function main(argv: readonly string[]): Promise<number> {
  let flags: Flags;
  try {
    flags = parse(argv);
  } catch (error) {
    process.stderr.write(`${errorMessage(error)}\n${HELP}`);
    return 2;
  }
  report(`starts a cluster with ${flags.nodes} nodes`);
  const all = await OperatorCluster.start({ fakeNodes: flags.nodes, ...QUIET_NODES });
  try {
    const result = {
      ...(await measure(all, flags)),
      nodesRenewLeaseSeconds: NODE_LEASE_SECONDS / 4,
    };
    if (flags.json) process.stdout.write(`${JSON.stringify(result)}\n`);
    else
      for (const [name, value] of Object.entries(result))
        process.stdout.write(`${name.padEnd(24)} ${JSON.stringify(value)}\n`);
    return 0;
  } finally {
    await all.stop();
  }
}

async function measure(all: OperatorCluster, { size, isOneJob }: Flags): Promise<object> {
  const [program] = await bundle(join(all.cluster.dir, 'dist'), {
    operator: 'operator/src/main.ts',
  });
  const more = process.env['BENCH_NODE_FLAGS']?.split(' ') ?? [];
  const startOperator = () =>
    all.startOperator('operator', ['--lease-seconds', LEASE_SECONDS], {
      flags: [CONTAINER_HEAP, ...more],
      program: program?.path ?? '',
    });
  const fleet = await JobFleet.on(all, size, startOperator);
  try {
    return await (isOneJob ? measureJob : measureFleet)(fleet, all);
  } finally {
    fleet.close();
  }
}

endWithReader();
process.exitCode = await main(process.argv.slice(2));
