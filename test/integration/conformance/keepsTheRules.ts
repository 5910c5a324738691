import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { ALL_RULES } from '../../conformance/allRules.ts';
import { type Rule, sectionOf } from '../../conformance/rule.ts';
import { missingRoom, type Outcome, runSuite } from '../../conformance/runSuite.ts';
import { eventually, OperatorCluster, type OperatorProcess } from '../operator/operatorCluster.ts';

const ROLES = join(import.meta.dirname, '../../conformance/roles.yaml');

/** Matches the rules that only test timing, which does not depend on the encoding. */
const TIMED =
  /^1\.8\/(resent|not-resent|in-order)|^1\.9\/(suppress|revive|subscribed)|^1\.11\/(default|zero|negative|seconds|accept|min)/;

/** Mesos calls that Mezzo does not implement; see docs/reference/mesos-api.md. */
const NOT_SERVED: ReadonlySet<string> = new Set(['2.13/set-logging-level']);

/**
 * Returns the encodings in which a rule is tested here. The in-memory suite (test/conformance)
 * tests every rule in both encodings.
 */
const wiresOf = ({ id, offers, wires }: Rule): Pick<Rule, 'wires'> => {
  if (TIMED.test(id)) return { wires: ['json'] };
  // One encoding is enough, because the code between the offers and the API server does not depend
  // on it.
  if (offers === true) return { wires: wires ?? ['json'] };
  return wires === undefined ? {} : { wires };
};

/** Runs these conformance rules against one operator on a real API server with fake nodes. */
export function keepsTheRules(name: string, rules: readonly Rule[]): void {
  let all: OperatorCluster;
  let operator: OperatorProcess;

  beforeAll(async () => {
    all = await OperatorCluster.start({ fakeNodes: 3 });
    await all.cluster.apply(await readFile(ROLES, 'utf8'));
    operator = await all.startOperator();
    await eventually('the operator to lead', async () => (await operator.isLeading()) || undefined);
  }, 240_000);
  afterAll(() => all?.stop(), 60_000);

  test(name, async () => {
    const settings = {
      target: { url: new URL(operator.url), authorization: undefined },
      roles: ['*', 'conformance/a', 'conformance/b'] as const,
    };
    // A newly elected leader returns 503 until its caches are synced.
    await eventually('capacity for tasks', async () => {
      const missing = await missingRoom(settings);
      if (missing !== undefined) throw new Error(missing);
      return true;
    });
    const wired = rules.map((rule) => ({ ...rule, ...wiresOf(rule) }));
    const outcomes = await runSuite({ ...settings, rules: wired, agentsPretend: true });
    const failed = outcomes.filter((outcome) => outcome.kind === 'failed').map(lineOf);
    expect(failed).toEqual([]);
    // Skip rules that need real commands or authentication: fake nodes run nothing, and this
    // listener checks no credentials. access.test.ts and the e2e tier cover those rules.
    const isOutOfReach = ({ id, needs }: Rule): boolean =>
      needs !== undefined || NOT_SERVED.has(id);
    const idsOf = (kind: Outcome['kind']): ReadonlySet<string> =>
      new Set(outcomes.filter((outcome) => outcome.kind === kind).map((outcome) => outcome.rule));
    const [out, within] = [true, false].map((is) =>
      rules.filter((rule) => isOutOfReach(rule) === is).map(({ id }) => id),
    );
    expect(idsOf('skipped')).toEqual(new Set(out));
    expect(idsOf('passed')).toEqual(new Set(within));
  }, 900_000);
}

/** The suite's section numbers, split into parts of similar duration for parallel workers. */
const PARTS = {
  /** Request handling and subscription. */
  connection: ['1.1', '1.2', '1.3', '1.4', '1.5', '1.6', '1.7'],
  /** Task lifecycle and the operator API. */
  tasks: ['1.8', '1.9', '1.10', '2.13'],
  /** Offers and operations on them. */
  offers: ['1.11', '1.12', '1.14'],
} as const;

export function rulesOf(part: keyof typeof PARTS): readonly Rule[] {
  const all: readonly string[] = Object.values(PARTS).flat();
  const lost = ALL_RULES.find((rule) => !all.includes(sectionOf(rule)));
  if (lost !== undefined) throw new Error(`no part has the section of ${lost.id}`);
  const sections: readonly string[] = PARTS[part];
  return ALL_RULES.filter((rule) => sections.includes(sectionOf(rule)));
}

const lineOf = (outcome: Outcome): string =>
  `${outcome.rule} [${outcome.wire}] ${outcome.section}: expected ${outcome.expected}; got ${outcome.got}`;
