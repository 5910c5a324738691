import { describe, expect, test } from '@jest/globals';
import { agentId, offerId, rolePath } from '../../../../common/model/ids.ts';
import { TIER_RANK } from '../../../../common/model/job.ts';
import {
  add,
  fits,
  resources,
  shortfall,
  subtract,
  sumOf,
} from '../../../../common/model/resources.ts';
import * as fc from '../../../../test/support/fastCheck.ts';
import { decidePreemption } from './decidePreemption.ts';
import { reclaimedFrom, ruleFor } from './rules.ts';
import type {
  PreemptionAgent,
  PreemptionCandidate,
  PreemptionInput,
  RunningTask,
} from './types.ts';

const AGENTS = ['A1', 'A2'].map(agentId);
const ROLES = ['eng', 'eng/web', 'batch'].map(rolePath);
const tiers = fc.constantFrom('production' as const, 'preemptible' as const, 'revocable' as const);
const amounts = (most: number) =>
  fc.record({ cpus: fc.nat(most), mem: fc.nat(most) }).map(resources);

const candidates: fc.Arbitrary<PreemptionCandidate> = fc.record({
  jobKey: fc.constantFrom('j0', 'j1'),
  instance: fc.constant(0),
  role: fc.constantFrom(...ROLES),
  tier: tiers,
  priority: fc.nat(2),
  resources: amounts(8),
});

const tasks: fc.Arbitrary<readonly RunningTask[]> = fc
  .array(
    fc.record({
      agent: fc.constantFrom(...AGENTS),
      role: fc.constantFrom(...ROLES),
      tier: tiers,
      priority: fc.nat(2),
      resources: amounts(4),
      revocable: amounts(2),
      startedAtMs: fc.nat(2),
      jobKey: fc.constantFrom('j1', 'j2', 'j3'),
      terminating: fc.nat(7).map((eighth) => eighth === 0),
    }),
    { maxLength: 9 },
  )
  .map((list) => list.map((task, index) => ({ ...task, podKey: `t${index}`, uid: `u${index}` })));

const agents: fc.Arbitrary<readonly PreemptionAgent[]> = fc.tuple(
  ...AGENTS.map((id) =>
    fc.record({
      id: fc.constant(id),
      total: fc.constant({ cpus: 8, mem: 8 }),
      free: amounts(2),
      heldForOthers: fc.oneof(fc.constant({}), amounts(1)),
      rescindable: fc.array(amounts(2), { maxLength: 2 }).map((list) =>
        list.map((amount, index) => ({
          offer: offerId(`${id}-${index}`),
          role: rolePath('x'),
          resources: amount,
        })),
      ),
    }),
  ),
);

const inputs: fc.Arbitrary<PreemptionInput> = fc
  .record({
    candidate: candidates,
    agents,
    tasks,
    limit: fc.option(fc.integer({ min: 0, max: 12 }), { nil: undefined }),
    base: fc.nat(3),
  })
  .map(({ candidate, agents: some, tasks: running, limit, base }) => ({
    candidate,
    agents: some,
    tasks: running,
    quota: {
      roles:
        limit === undefined
          ? []
          : [{ path: rolePath('eng'), weightMilli: 1000, guarantees: {}, limits: { cpus: limit } }],
      consumed: new Map([
        [
          'eng',
          add(
            { cpus: base },
            sumOf(
              running.filter((task) => task.role.startsWith('eng')).map((task) => task.resources),
            ),
          ),
        ],
      ]),
    },
  }));

/** Reference implementation of the preemption rules: tries every subset of tasks on every agent. */
function bestByBruteForce(input: PreemptionInput): readonly string[] | undefined {
  let best:
    | { readonly cost: readonly (number | string)[]; readonly names: readonly string[] }
    | undefined;
  for (const agent of input.agents) {
    const here = input.tasks.filter((task) => task.agent === agent.id);
    const eligible = here.filter((task) => ruleFor(input.candidate, task) !== undefined);
    for (let mask = 1; mask < 2 ** eligible.length; mask++) {
      const chosen = eligible.filter((_one, index) => (mask >> index) % 2 === 1);
      if (chosen.length > 8 || !works(input, agent, chosen)) continue;
      const cost = costOf(input, agent, chosen);
      if (best === undefined || isLess(cost, best.cost))
        best = { cost, names: chosen.map((task) => task.podKey).toSorted() };
    }
  }
  return best?.names;
}

function available(input: PreemptionInput, agent: PreemptionAgent, chosen: readonly RunningTask[]) {
  const ending = input.tasks.filter((task) => task.agent === agent.id && task.terminating);
  return subtract(
    sumOf([
      agent.free,
      ...agent.rescindable.map((offer) => offer.resources),
      ...[...ending, ...chosen].map((task) => reclaimedFrom(input.candidate, task)),
    ]),
    agent.heldForOthers,
  );
}

function works(
  input: PreemptionInput,
  agent: PreemptionAgent,
  chosen: readonly RunningTask[],
): boolean {
  const need = input.candidate.resources;
  if (!fits(need, agent.total) || !fits(need, available(input, agent, chosen))) return false;
  const limit = input.quota.roles[0]?.limits['cpus'];
  if (limit === undefined || !input.candidate.role.startsWith('eng') || need['cpus'] === undefined)
    return true;
  const going = input.tasks.filter(
    (task) =>
      task.agent === agent.id &&
      task.role.startsWith('eng') &&
      (task.terminating || chosen.includes(task)),
  );
  const consumed = input.quota.consumed.get('eng')?.['cpus'] ?? 0;
  const given = sumOf(going.map((task) => task.resources))['cpus'] ?? 0;
  return consumed - given + need['cpus'] <= limit;
}

function costOf(
  input: PreemptionInput,
  agent: PreemptionAgent,
  chosen: readonly RunningTask[],
): readonly (number | string)[] {
  const descending = (numbers: readonly number[]) => numbers.toSorted((a, b) => b - a);
  const heldToo = Object.entries(agent.heldForOthers).filter(
    ([name]) => (input.candidate.resources[name] ?? 0) > 0,
  );
  const demand = add(input.candidate.resources, Object.fromEntries(heldToo));
  const unheld = { ...agent, heldForOthers: {} };
  const deficit = shortfall(demand, available(input, unheld, []));
  const surplus = subtract(
    sumOf(chosen.map((task) => reclaimedFrom(input.candidate, task))),
    deficit,
  );
  const ppm = Object.entries(surplus).map(([name, amount]) =>
    Math.floor((amount * 1_000_000) / (agent.total[name] ?? 1)),
  );
  return [
    chosen.length,
    ...descending(chosen.map((task) => TIER_RANK[task.tier] * 1000 + task.priority)),
    ...descending(chosen.map((task) => -task.startedAtMs)),
    ppm.reduce((sum, part) => sum + part, 0),
    agent.id,
    chosen
      .map((task) => task.podKey)
      .toSorted()
      .join('\n'),
  ];
}

function isLess(left: readonly (number | string)[], right: readonly (number | string)[]): boolean {
  for (const [index, value] of left.entries()) {
    const other = right[index] ?? '';
    if (value !== other) return value < other;
  }
  return false;
}

describe('decidePreemption', () => {
  test('finds the same least damaging victims as a brute-force search', () => {
    let compared = 0;
    fc.assert(
      fc.property(inputs, (input) => {
        const decision = decidePreemption(input);
        const isPatient =
          decision.kind === 'none' &&
          decision.reasons.some((reason) =>
            ['FitsWithoutPreemption', 'PendingRelease', 'RevocableCandidate'].includes(
              reason.check,
            ),
          );
        if (isPatient) return;
        const expected = bestByBruteForce(input);
        if (decision.kind === 'none') {
          expect(expected).toBeUndefined();
          return;
        }
        if (decision.victims.length === 0) return;
        compared++;
        expect(decision.victims.map((victim) => victim.podKey)).toEqual(expected);
      }),
      { numRuns: 1500 },
    );
    expect(compared).toBeGreaterThan(30);
  });

  test('plans to free enough resources, with no unnecessary victim or rescinded offer', () => {
    fc.assert(
      fc.property(inputs, (input) => {
        const plan = decidePreemption(input);
        if (plan.kind === 'none') return;
        const agent = input.agents.find((entry) => entry.id === plan.agent);
        if (agent === undefined) throw new Error('the plan names an agent that was not given');
        const taken = agent.rescindable.filter((entry) => plan.rescind.includes(entry.offer));
        const after = { ...agent, rescindable: taken };
        // A plan that only rescinds offers must be sufficient immediately, without waiting for
        // terminating tasks.
        const isAtOnce = plan.victims.length === 0;
        const counted = isAtOnce
          ? { ...input, tasks: input.tasks.filter((task) => !task.terminating) }
          : input;
        expect(works(counted, after, plan.victims)).toBe(true);
        for (const victim of plan.victims)
          expect(
            works(
              counted,
              after,
              plan.victims.filter((other) => other !== victim),
            ),
          ).toBe(false);
        for (const offer of taken) {
          const without = { ...after, rescindable: taken.filter((other) => other !== offer) };
          expect(works(counted, without, plan.victims)).toBe(false);
        }
      }),
      { numRuns: 700 },
    );
  });

  test('picks only victims that rank strictly below the preempting task, so preemptions cannot loop', () => {
    fc.assert(
      fc.property(inputs, (input) => {
        const plan = decidePreemption(input);
        if (plan.kind === 'none') return;
        const rankOf = (task: { tier: RunningTask['tier']; priority: number }) =>
          TIER_RANK[task.tier] * 1000 + task.priority;
        for (const victim of plan.victims)
          expect(rankOf(victim)).toBeLessThan(rankOf(input.candidate));
      }),
      { numRuns: 700 },
    );
  });

  test('gives the same result for any order of agents and tasks', () => {
    fc.assert(
      fc.property(inputs, (input) => {
        const turned = {
          ...input,
          agents: input.agents.toReversed(),
          tasks: input.tasks.toReversed(),
        };
        expect(decidePreemption(turned)).toEqual(decidePreemption(input));
      }),
      { numRuns: 500 },
    );
  });
});
