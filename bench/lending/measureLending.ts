import { setTimeout as sleep } from 'node:timers/promises';
import type { LendingNode } from '../../test/support/lendingNode.ts';
import { median, round } from '../statistics.ts';
import { OWNERS, type Owner } from './manifests.ts';
import { NODE_MILLIS, type OwnerRuns, Tenants } from './tenants.ts';

export interface LendingPlan {
  /** Share of the node that the owners request. */
  readonly requestedPercent: number;
  readonly borrowers: number;
  /** Duration of each run. */
  readonly seconds: number;
  /** Number of rounds. Each has a steady and a busy run alone, and both beside the borrowers. */
  readonly runs: number;
  /** The operator is killed before each busy run beside the borrowers, and started again after it. */
  readonly isOperatorDown: boolean;
}

interface Round {
  readonly steady: OwnerRuns;
  readonly usedPercent: number;
  readonly busy: OwnerRuns;
  readonly limitedAfterMs: number | null;
}

/** Time for resumed borrowers to lose the limits of the last busy run, which double every 2 seconds. */
const SETTLE_MS = 14_000;
const CHECK_MS = 50;

export async function measureLending(
  node: LendingNode,
  plan: LendingPlan,
  say: (line: string) => void,
): Promise<object> {
  const tenants = await Tenants.on(node, plan.requestedPercent, plan.borrowers);
  const [alone, beside]: [Round[], Round[]] = [[], []];
  for (let run = 1; run <= plan.runs; run += 1) {
    await tenants.signalBorrowers('SIGSTOP');
    alone.push(await oneRound(tenants, plan.seconds));
    await tenants.signalBorrowers('SIGCONT');
    await sleep(SETTLE_MS);
    const last = await oneRound(tenants, plan.seconds, plan.isOperatorDown ? node : undefined);
    beside.push(last);
    say(`round ${run}: ${round(last.usedPercent, 0)} % of the node used beside borrowers`);
  }
  const usedPercent = (rounds: readonly Round[]): number =>
    round(median(rounds.map((each) => each.usedPercent)), 0);
  return {
    usedPercent: { alone: usedPercent(alone), beside: usedPercent(beside) },
    ...Object.fromEntries(OWNERS.map((owner) => [owner, figuresOf(owner, alone, beside)])),
    limitedAfterMs: beside.map(({ limitedAfterMs }) => limitedAfterMs),
  };
}

function figuresOf(owner: Owner, alone: readonly Round[], beside: readonly Round[]): object {
  const steps = (rounds: readonly Round[]): number =>
    median(rounds.map(({ busy }) => busy[owner].steps));
  const cpu = (rounds: readonly Round[]): number =>
    median(rounds.map(({ busy }) => busy[owner].cpuMillis.reduce((sum, each) => sum + each, 0)));
  const p99Ms = (rounds: readonly Round[]): number =>
    round(median(rounds.map(({ steady }) => steady[owner].p99Ms)), 1);
  const inHalf = (half: number): number =>
    median(beside.map(({ busy }) => busy[owner].cpuMillis[half] ?? 0));
  return {
    throughput: round(steps(beside) / steps(alone), 3),
    cpuTime: round(cpu(beside) / cpu(alone), 3),
    firstCpuMillis: [0, 1, 2, 3, 4, 5].map(inHalf),
    p99Ms: { alone: p99Ms(alone), beside: p99Ms(beside) },
  };
}

/** A steady run and then a busy one. If `killOn` is given, its operator is dead during the latter. */
async function oneRound(tenants: Tenants, seconds: number, killOn?: LendingNode): Promise<Round> {
  const [fromMs, fromUsec] = [performance.now(), tenants.usedUsec()];
  const steady = await tenants.run('steady', seconds);
  const usedMillis = (tenants.usedUsec() - fromUsec) / (performance.now() - fromMs);
  await killOn?.killOperator();
  const working = tenants.run('busy', seconds);
  const [busy, limitedAfterMs] = await Promise.all([working, timeToLimit(tenants, seconds)]);
  await killOn?.reviveOperator();
  return { steady, usedPercent: (100 * usedMillis) / NODE_MILLIS, busy, limitedAfterMs };
}

/**
 * Measures how long it takes until the borrowers are limited to a quarter of the node, or less.
 * Returns null if that does not happen within the run.
 */
async function timeToLimit(tenants: Tenants, seconds: number): Promise<number | null> {
  const fromMs = performance.now();
  while (performance.now() - fromMs < seconds * 1000) {
    if (tenants.limitMillis() <= NODE_MILLIS / 4) return Math.round(performance.now() - fromMs);
    await sleep(CHECK_MS);
  }
  return null;
}
