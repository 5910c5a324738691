import type { FlagValues } from '../../common/system/commandLine.ts';
import { SWITCH } from '../../common/system/flagTypes.ts';
import { COUNT, COUNT_OR_ZERO, FAKE_NODES, runBenchmark } from '../harness.ts';
import { round } from '../statistics.ts';
import { throughGate, withoutMezzo } from './gatedLegs.ts';
import type { LegSize } from './legs.ts';
import { measureTasks } from './measureTasks.ts';

const FLAGS = {
  tasks: { type: COUNT, default: 5000, help: 'Pods per measurement.' },
  nodes: { type: FAKE_NODES, default: 'fake:1000', help: 'Nodes.' },
  'warm-up': {
    type: COUNT_OR_ZERO,
    fallback: 'a tenth of the tasks',
    help: 'Number of warm-up Pods created before each measurement.',
  },
  'only-mezzo': { type: SWITCH, help: 'Skip the comparisons with raw creates and kube-scheduler.' },
  'only-tasks': { type: SWITCH, help: 'Measure only tasks and their comparisons.' },
  'only-gated': { type: SWITCH, help: 'Measure only gated Pods and their comparison.' },
  owners: { type: COUNT, default: 10, help: 'Controllers that own the gated Pods.' },
} as const;

type Flags = FlagValues<typeof FLAGS>;

async function measure(flags: Flags): Promise<object> {
  const { tasks, warmUp = Math.ceil(tasks / 10) } = flags;
  if (flags.onlyTasks && flags.onlyGated)
    throw new Error('--only-tasks and --only-gated exclude each other; omit both to measure all');
  const size = { tasks, warmUp };
  return {
    ...(!flags.onlyGated && (await measureTasks({ ...flags, ...size }))),
    ...(!flags.onlyTasks && (await measureGuests(flags, size))),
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

await runBenchmark({
  name: 'launch',
  description: 'Measures how fast Pods are created, on a real API server with kwok nodes.',
  flags: FLAGS,
  measure,
});
