import { setTimeout as sleep } from 'node:timers/promises';
import { waitFor } from '../../local-cluster/support/waitFor.ts';
import type { LendingNode } from './lendingNode.ts';
import { type Eviction, type Loan, Tenants } from './tenants.ts';

export interface LendingPlan {
  /** How long the shop works in each run. */
  readonly seconds: number;
  /** Runs alone, and as many beside the borrowers. */
  readonly runs: number;
  /** The operator is killed before each run, and started again after it. */
  readonly isOperatorDown: boolean;
}

export interface LendingFigures extends Loan {
  /** Thousands of steps that the shop did in the median run. */
  readonly alone: number;
  readonly beside: number;
  readonly ratio: number;
  /** Of each run beside the borrowers: from the shop's first CPU time until all of them had a quota; null: never. */
  readonly reactionMs: readonly (number | null)[];
  /** Null: nobody was evicted. */
  readonly evicted: ({ readonly afterSeconds: number } & Eviction) | null;
}

/** Time for the borrowers to use all free CPU. */
const BURN_MS = 2_000;
const CHECK_MS = 10;
/** The shop has started once it has used this much CPU time. */
const BEGUN_USEC = 20_000;
/** Limit of one kubectl. */
const MAX_SECONDS = 100;
/** The quota doubles every two seconds until it is gone. */
const LIFTED = { timeoutMs: 120_000, pollMs: 200 };

export async function measureLending(
  node: LendingNode,
  plan: LendingPlan,
  say: (line: string) => void,
): Promise<LendingFigures> {
  const tenants = await Tenants.on(node);
  const { loan } = tenants;
  say(`lent after ${loan.lentAfterSeconds} s, borrowed after ${loan.borrowedAfterSeconds} s`);
  const stage = { node, tenants, plan };
  const alone: number[] = [];
  const beside: number[] = [];
  const reactionMs: (number | null)[] = [];
  for (let run = 1; run <= plan.runs; run += 1) {
    await tenants.pauseBorrowers();
    alone.push((await oneRun(stage)).done);
    await tenants.resumeBorrowers();
    const burst = await oneRun(stage);
    beside.push(burst.done);
    reactionMs.push(burst.reactionMs);
    say(`run ${run}: alone ${alone.at(-1)}, beside borrowers ${burst.done}`);
  }
  const [aloneMedian, besideMedian] = [median(alone), median(beside)];
  return {
    ...loan,
    alone: aloneMedian,
    beside: besideMedian,
    ratio: Math.round((besideMedian / aloneMedian) * 1000) / 1000,
    reactionMs,
    evicted: await eviction(stage),
  };
}

interface Stage {
  readonly node: LendingNode;
  readonly tenants: Tenants;
  readonly plan: LendingPlan;
}

/** One run of the shop; no Pod has a CPU quota at its start. */
async function oneRun(
  stage: Stage,
): Promise<{ readonly done: number; readonly reactionMs: number | null }> {
  const { node, tenants, plan } = stage;
  await beginCalm(stage);
  const working = tenants.work(plan.seconds);
  const reactionMs = await reactionTo(tenants, working);
  const done = await working;
  if (plan.isOperatorDown) await node.reviveOperator();
  return { done, reactionMs };
}

/** The shop works until a borrower is evicted. */
async function eviction(stage: Stage): Promise<LendingFigures['evicted']> {
  const { node, tenants, plan } = stage;
  await beginCalm(stage);
  const fromMs = performance.now();
  const working = tenants.work(MAX_SECONDS).catch(() => 0);
  if (plan.isOperatorDown) {
    await reactionTo(tenants, working);
    await node.reviveOperator();
  }
  const patience = { timeoutMs: MAX_SECONDS * 1000, pollMs: 250 };
  const evicted = await waitFor('an eviction', () => tenants.evicted(), patience).catch(() => null);
  const afterSeconds = Math.round((performance.now() - fromMs) / 1000);
  await tenants.closeShop();
  await working;
  return evicted && { afterSeconds, ...evicted };
}

async function beginCalm({ node, tenants, plan }: Stage): Promise<void> {
  const isFree = (): true | undefined => tenants.areBorrowers('none') || undefined;
  await waitFor('the quotas of the last run to be lifted', isFree, LIFTED);
  await sleep(BURN_MS);
  if (plan.isOperatorDown) await node.killOperator();
}

/** From the first CPU time of the shop until every borrower has a quota; null when the burst ends before. */
async function reactionTo(tenants: Tenants, burst: Promise<unknown>): Promise<number | null> {
  const idleUsec = tenants.shopUsec();
  const over = new AbortController();
  const end = (): void => over.abort();
  burst.then(end, end);
  let fromMs: number | undefined;
  while (!over.signal.aborted) {
    if (fromMs === undefined && tenants.shopUsec() - idleUsec > BEGUN_USEC)
      fromMs = performance.now();
    if (fromMs !== undefined && tenants.areBorrowers('ours'))
      return Math.round(performance.now() - fromMs);
    await sleep(CHECK_MS);
  }
  return null;
}

function median(values: readonly number[]): number {
  const sorted = values.toSorted((left, right) => left - right);
  return sorted[Math.floor(sorted.length / 2)] ?? 0;
}
