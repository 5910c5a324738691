import { parseArgs } from 'node:util';
import { API_VERSION, ROLES } from '../common/schema/mezzoKinds.ts';
import { endWithReader } from '../common/system/endWithReader.ts';
import type { WhatIf } from '../operator/src/jobs/whatIf/types.ts';
import { ControllersByHand } from '../test/support/controllers.ts';
import { FakeClock } from '../test/support/fakeClock.ts';
import { OperatorWorld, RUNNING, taskPod } from '../test/support/operatorWorld.ts';

// Measures how long the leader takes to answer a what-if request for a job, in a cluster that is
// three quarters full.

const USAGE = 'usage: npm run bench:what-if -- [--agents N] [--tasks PER_AGENT] [--rounds R]\n';

/** Every agent has 16 CPUs, and 4 of them free. */
const QUESTIONS = {
  starts: { instances: 1, tier: 'preemptible', cpus: '1' },
  startsHundred: { instances: 100, tier: 'preemptible', cpus: '1' },
  waits: { instances: 1, tier: 'preemptible', cpus: '5' },
  preempts: { instances: 1, tier: 'production', cpus: '5' },
} as const;

const WARM_UP = 5;

async function main(): Promise<number> {
  const { values } = parseArgs({
    args: process.argv.slice(2),
    options: {
      agents: { type: 'string', default: '5000' },
      tasks: { type: 'string', default: '6' },
      rounds: { type: 'string', default: '30' },
    },
  });
  const sizes = [values.agents, values.tasks, values.rounds].map(Number);
  const [agents = 0, tasks = 0, rounds = 0] = sizes;
  if (!sizes.every((size) => Number.isSafeInteger(size) && size > 0)) {
    process.stderr.write(`sizes must be whole numbers above 0\n${USAGE}`);
    return 2;
  }
  const operator = clusterOf(agents, tasks);
  for (const [name, question] of Object.entries(QUESTIONS)) {
    const wall: number[] = [];
    let answer: WhatIf | undefined;
    const before = process.threadCpuUsage();
    for (let round = -WARM_UP; round < rounds; round += 1) {
      const startedMs = performance.now();
      answer = await ask(operator, question);
      if (round >= 0) wall.push(performance.now() - startedMs);
    }
    const { user, system } = process.threadCpuUsage(before);
    const sorted = wall.toSorted((left, right) => left - right);
    const figures = {
      question: name,
      medianMs: round1(sorted[Math.floor(rounds / 2)] ?? 0),
      mostMs: round1(sorted.at(-1) ?? 0),
      processorMs: round1((user + system) / 1000 / (rounds + WARM_UP)),
      started: answer?.starts.reduce((sum, { instances }) => sum + instances, 0),
      victims: answer?.preempts?.victims.length ?? 0,
    };
    process.stdout.write(`${JSON.stringify(figures)}\n`);
  }
  return 0;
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

const round1 = (ms: number): number => Math.round(ms * 10) / 10;

endWithReader();
process.exitCode = await main();
process.exit();
