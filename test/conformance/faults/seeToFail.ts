import type { Rule } from '../rule.ts';
import { type Outcome, runRule, type SuiteOptions } from '../runSuite.ts';
import { startWrongServer } from '../wrongServer.ts';
import { ALL_PROOFS } from './all.ts';
import { matches, type Proof } from './fault.ts';

export interface Unproven {
  readonly rule: string;
  readonly why: string;
}

/**
 * Timeout factors, tried in order. They shorten the wait for responses that a faulty server never
 * sends. On a busy machine a rule may time out before it reaches the fault, and is then retried
 * with a longer timeout.
 */
const PATIENCE = [0.05, 0.25, 1];

const proofsOf = (rule: Rule): readonly Proof[] =>
  ALL_PROOFS.filter((proof) => proof.breaks.some((pattern) => matches(pattern, rule.id)));

/** Returns the patterns that match no rule, because the rule was renamed or removed. */
export const idlePatterns = (rules: readonly Rule[]): readonly string[] =>
  ALL_PROOFS.flatMap((proof) => proof.breaks).filter(
    (pattern) => !rules.some((rule) => matches(pattern, rule.id)),
  );

/**
 * Runs each rule against servers with a fault that should break it, each rule on its own host.
 * Returns the rules that do not fail.
 */
export async function seeToFail(
  rules: readonly Rule[],
  right: SuiteOptions,
  hosts: readonly string[],
): Promise<readonly Unproven[]> {
  const unproven: Unproven[] = [];
  const jobs = rules.flatMap((rule) => {
    const proofs = proofsOf(rule);
    if (proofs.length === 0) unproven.push({ rule: rule.id, why: 'no fault breaks it' });
    return proofs.map((proof) => ({ rule, proof }));
  });
  const runAt = async (queue: typeof jobs, host: string | undefined): Promise<void> => {
    for (let job = queue.shift(); job !== undefined; job = queue.shift()) {
      const why = await whyNotFailed(job.rule, job.proof, { right, host });
      if (why !== undefined) unproven.push({ rule: job.rule.id, why });
    }
  };
  // Run these rules first, because other failing rules leave reservations behind that count as
  // consumed quota.
  await runAt(
    jobs.filter(({ rule }) => rule.everywhere === true),
    undefined,
  );
  const queue = jobs.filter(({ rule }) => rule.everywhere !== true);
  await Promise.all(hosts.map((host) => runAt(queue, host)));
  return unproven;
}

async function whyNotFailed(
  rule: Rule,
  { wrong, report, fault }: Proof,
  { right, host }: { readonly right: SuiteOptions; readonly host: string | undefined },
): Promise<string | undefined> {
  const wire = rule.wires?.[0] ?? 'json';
  let seen = '';
  for (const patience of PATIENCE) {
    const server = await startWrongServer(right.target.url.origin, fault);
    const target = { ...right.target, url: new URL(server.url), patience };
    const takesOffers = rule.offers === true;
    const place = { takesOffers, host: takesOffers ? host : undefined };
    const outcome = await runRule({ ...right, target }, { rule, wire }, place);
    server.close();
    if (outcome.kind === 'failed' && report.test(textOf(outcome))) return undefined;
    seen = `${outcome.kind}: ${textOf(outcome)}`;
  }
  return `${wrong}: ${seen}`;
}

const textOf = ({ expected, got, reason }: Outcome): string =>
  reason ?? `expected ${expected}; got ${got}`;
