import type { FlagValues } from '../../common/system/commandLine.ts';
import { SWITCH, someOf, text } from '../../common/system/flagTypes.ts';
import { COUNT, COUNT_OR_ZERO, FAKE_NODES, runBenchmark } from '../harness.ts';
import { round } from '../statistics.ts';
import { throughGate, withoutMezzo } from './gatedLegs.ts';
import type { LegSize } from './legs.ts';
import { measureDoctor } from './measureDoctor.ts';
import { measureJob } from './measureJob.ts';
import { measurePreemption } from './measurePreemption.ts';
import { measureRoles } from './measureRoles.ts';
import { measureTasks } from './measureTasks.ts';

const PARTS = ['tasks', 'gated', 'job'];

const FLAGS = {
  tasks: { type: COUNT, default: 5000, help: 'Pods per measurement.' },
  nodes: { type: FAKE_NODES, default: 'fake:1000', help: 'Nodes.' },
  'warm-up': {
    type: COUNT_OR_ZERO,
    fallback: 'a tenth of the tasks',
    help: 'Warm-up Pods before each measurement of tasks and of gated Pods.',
  },
  'only-mezzo': { type: SWITCH, help: 'Skip the comparisons for tasks and gated Pods.' },
  parts: {
    type: someOf('PART', [...PARTS, 'doctor', 'preemption', 'roles']),
    fallback: PARTS.join(),
    help: 'Measure these parts.',
  },
  beside: { type: text('COMMIT'), help: 'Time `mezzo doctor` of this commit too, in turns.' },
  owners: { type: COUNT, default: 10, help: 'Controllers that own the gated Pods.' },
} as const;

type Flags = FlagValues<typeof FLAGS>;

async function measure(flags: Flags): Promise<object> {
  const { tasks, warmUp = Math.ceil(tasks / 10), parts = PARTS } = flags;
  const size = { tasks, warmUp };
  return {
    ...(parts.includes('tasks') && (await measureTasks({ ...flags, ...size }))),
    ...(parts.includes('gated') && (await measureGuests(flags, size))),
    ...(parts.includes('job') && { job: await measureJob(flags) }),
    ...(parts.includes('doctor') && { doctor: await measureDoctor(flags) }),
    ...(parts.includes('preemption') && { preemption: await measurePreemption() }),
    ...(parts.includes('roles') && { roles: await measureRoles() }),
  };
}

async function measureGuests({ nodes, owners, onlyMezzo }: Flags, size: LegSize): Promise<object> {
  const setup = { ...size, nodes, owners };
  const { perSecond, ...gated } = await throughGate(setup);
  const gatedPerSecond = round(perSecond);
  if (onlyMezzo) return { gatedPerSecond, gated };
  const ungated = await withoutMezzo(setup);
  const bare = await withoutMezzo({ ...setup, admitsItself: true });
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
