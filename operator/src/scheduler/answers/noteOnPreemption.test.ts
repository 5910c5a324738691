import { expect, test } from '@jest/globals';
import type { RefusingNodes, WaitCause } from '../../../../common/model/causes/waitCause.ts';
import type { NoPlan } from '../../placement/preemption/noPlan.ts';
import { noteOnPreemption, type Said } from './noteOnPreemption.ts';

const FULL: RefusingNodes = { veto: { code: 'Insufficient', detail: 'cpus' }, count: 1 };
const LIMIT: RefusingNodes = {
  veto: { code: 'RoleLimit' },
  limit: { role: 'a', resource: 'cpus' },
  count: 1,
};
const remaining = (...obstacles: RefusingNodes[]): WaitCause[] => [
  { code: 'ObstaclesRemain', obstacles },
];
const NO_AGENT: NoPlan = { kind: 'noAgent', causes: [{ code: 'NoNodeEvenWhenEmpty' }] };
const BOTH: NoPlan = { kind: 'noVictims', causes: remaining(FULL, LIMIT) };

// biome-ignore format: a table
test.each<{ when: string; noPlan: NoPlan; said: Partial<Said>; note: readonly WaitCause[] }>([
  { when: 'a limit hides that no node suits', noPlan: NO_AGENT, said: { isAtLimit: true }, note: NO_AGENT.causes },
  { when: 'the suitable nodes are too small', noPlan: NO_AGENT, said: { exceedsAllowed: true }, note: NO_AGENT.causes },
  { when: 'a limit hides a full node', noPlan: BOTH, said: { isAtLimit: true }, note: remaining(FULL) },
  { when: 'a full node hides a limit', noPlan: BOTH, said: { causes: [{ code: 'OwnNodeRefuses', veto: FULL.veto, lacks: { cpus: 1000 } }] }, note: remaining(LIMIT) },
])('the note names the further obstacle if $when', ({ noPlan, said, note }) => {
  const nothing = { causes: [], isAtLimit: false, exceedsAllowed: false };
  expect(noteOnPreemption(noPlan, { ...nothing, ...said })).toEqual(note);
});
