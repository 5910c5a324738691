import { API_VERSION, ROLES } from '../common/schema/mezzoKinds.ts';
import type { FlagValues } from '../common/system/commandLine.ts';
import type { WhatIf } from '../operator/src/whatIf/types.ts';
import { ControllersByHand } from '../test/support/controllers.ts';
import { FakeClock } from '../test/support/fakeClock.ts';
import { OperatorWorld, RUNNING, taskPod } from '../test/support/operatorWorld.ts';
import { COUNT, runBenchmark } from './harness.ts';
import { median, round } from './statistics.ts';

// Measures how long the leader takes to answer a what-if request for a job, in a cluster that is
// three quarters full.

const FLAGS = {
  agents: { type: COUNT, default: 5000, help: 'Agents.' },
  tasks: { type: COUNT, default: 6, help: 'Tasks per agent.' },
  rounds: { type: COUNT, default: 30, help: 'How often each question is asked.' },
} as const;

/** Every agent has 16 CPUs, and 4 of them free. */
const QUESTIONS = {
  starts: { instances: 1, tier: 'preemptible', cpus: '1' },
  startsHundred: { instances: 100, tier: 'preemptible', cpus: '1' },
  waits: { instances: 1, tier: 'preemptible', cpus: '5' },
  preempts: { instances: 1, tier: 'production', cpus: '5' },
} as const;

const WARM_UP = 5;

async function measure({ agents, tasks, rounds }: FlagValues<typeof FLAGS>): Promise<object[]> {
  const results: object[] = [];
  const operator = clusterOf(agents, tasks);
  for (const [name, question] of Object.entries(QUESTIONS)) {
    const wall: number[] = [];
    let answer: WhatIf | undefined;
    const before = process.threadCpuUsage();
    for (let index = -WARM_UP; index < rounds; index += 1) {
      const startedMs = performance.now();
      answer = await ask(operator, question);
      if (index >= 0) wall.push(performance.now() - startedMs);
    }
    const { user, system } = process.threadCpuUsage(before);
    results.push({
      question: name,
      medianMs: round(median(wall), 1),
      mostMs: round(Math.max(...wall), 1),
      processorMs: round((user + system) / 1000 / (rounds + WARM_UP), 1),
      started: answer?.starts.reduce((sum, { instances }) => sum + instances, 0),
      victims: answer?.preempts?.victims.length ?? 0,
    });
  }
  return results;
}

function clusterOf(agents: number, tasks: number): ControllersByHand {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  const operator = new ControllersByHand(all, clock);
  all.make(ROLES, 'web', { path: 'web' });
  for (let at = 0; at < agents; at += 1) {
    const agent = `node-${at}`;
    all.node(agent, { cpu: '16', memory: '64Gi', pods: '110' });
    for (let task = 0; task < tasks; task += 1) {
      const cpus = `${Math.floor(12_000 / tasks)}m`;
      all.pod(taskPod({ agent, cpus, instance: at * tasks + task, status: RUNNING }));
    }
  }
  return operator;
}

const ask = (
  operator: ControllersByHand,
  { instances, tier, cpus }: (typeof QUESTIONS)[keyof typeof QUESTIONS],
): Promise<WhatIf> =>
  operator.set.whatIf({
    kind: 'ServiceJob',
    mayReadClaims: true,
    job: {
      apiVersion: API_VERSION,
      kind: 'ServiceJob',
      metadata: { name: 'new', namespace: 'apps', uid: 'uid-new' },
      spec: {
        role: 'web',
        tier,
        instances,
        template: { image: 'app:1', resources: { cpus, mem: '64Mi' } },
      },
    },
  });

await runBenchmark({
  name: 'what-if',
  description: 'Measures how long the operator takes to answer one `mezzo what-if`.',
  flags: FLAGS,
  measure,
});
