import type { FlagValues } from '../../common/system/commandLine.ts';
import { SWITCH } from '../../common/system/flagTypes.ts';
import { OperatorCluster } from '../../test/integration/operator/operatorCluster.ts';
import { COUNT, COUNT_OR_ZERO, FAKE_NODES, runBenchmark } from '../harness.ts';
import { round } from '../statistics.ts';
import { throughGate, withoutMezzo } from './gatedLegs.ts';
import { type LegSize, Legs } from './legs.ts';

const FLAGS = {
  tasks: { type: COUNT, default: 5000, help: 'Pods per measurement.' },
  nodes: { type: FAKE_NODES, default: 'fake:1000', help: 'Nodes.' },
  'warm-up': {
    type: COUNT_OR_ZERO,
    fallback: 'a tenth of the tasks',
    help: 'Number of warm-up Pods created before each measurement.',
  },
  'only-mezzo': { type: SWITCH, help: 'Skip the comparisons with raw creates and kube-scheduler.' },
  'only-gated': { type: SWITCH, help: 'Measure only gated Pods and their comparison.' },
  owners: { type: COUNT, default: 10, help: 'Controllers that own the gated Pods.' },
} as const;

type Flags = FlagValues<typeof FLAGS>;

async function measure(flags: Flags): Promise<object> {
  const { tasks, warmUp = Math.ceil(tasks / 10) } = flags;
  const size = { tasks, warmUp };
  return {
    ...(!flags.onlyGated && (await measureTasks(flags, size))),
    ...(await measureGuests(flags, size)),
  };
}

async function measureGuests({ nodes, owners, onlyMezzo }: Flags, size: LegSize): Promise<object> {
  const setup = { ...size, nodes, owners };
  const { perSecond, ...gated } = await throughGate(setup);
  const gatedPerSecond = round(perSecond);
  if (onlyMezzo) return { gatedPerSecond, gated };
  const ungated = await withoutMezzo(setup);
  const bare = await withoutMezzo({ ...setup, releasesItself: true });
  return {
    gatedPerSecond,
    ungatedPerSecond: round(ungated.perSecond),
    ratioGated: round(perSecond / ungated.perSecond),
    ratioBareRelease: round(bare.perSecond / ungated.perSecond),
    bareRelease: { cpu: bare.cpu },
    gated,
    ungated: { cpu: ungated.cpu },
  };
}

async function measureTasks(flags: Flags, size: LegSize): Promise<object> {
  const all = await OperatorCluster.start({ fakeNodes: flags.nodes });
  try {
    return await measureOn(all, flags, size);
  } finally {
    await all.stop();
  }
}

async function measureOn(all: OperatorCluster, flags: Flags, size: LegSize): Promise<object> {
  const names = ['bench-mezzo', 'bench-raw', 'bench-scheduler'] as const;
  for (const name of names) await all.cluster.kubectl(['create', 'namespace', name]);
  const legs = new Legs(all, size);
  try {
    const mezzo = await legs.throughMezzo('bench-mezzo');
    const { requests, launchedAgain } = mezzo;
    const ofMezzo = { mezzoPerSecond: round(mezzo.perSecond) };
    if (flags.onlyMezzo) return { ...ofMezzo, cpu: { mezzo: mezzo.cpu }, requests, launchedAgain };
    await legs.empty('bench-mezzo');
    const raw = await legs.raw('bench-raw', mezzo.pods);
    await legs.empty('bench-raw');
    const scheduler = await legs.throughScheduler('bench-scheduler', mezzo.pods);
    return {
      ...ofMezzo,
      rawPerSecond: round(raw.perSecond),
      ratioRaw: round(mezzo.perSecond / raw.perSecond),
      kubeSchedulerPerSecond: round(scheduler.perSecond),
      ratioKubeScheduler: round(mezzo.perSecond / scheduler.perSecond),
      cpu: { mezzo: mezzo.cpu, raw: raw.cpu, kubeScheduler: scheduler.cpu },
      requests,
      launchedAgain,
    };
  } finally {
    legs.close();
  }
}

await runBenchmark({
  name: 'launch',
  description: 'Measures how fast Pods are created, on a real API server with kwok nodes.',
  flags: FLAGS,
  measure,
});
