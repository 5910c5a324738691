import { expect, test } from '@jest/globals';
import type { NoPlan } from '../../placement/preemption/noPlan.ts';
import { evenWithoutVictims } from '../../placement/preemption/searchAgents.ts';
import { noteOnPreemption, type Said } from './noteOnPreemption.ts';

const FULL = { text: '1 node has too little cpus free', isLimit: false };
const LIMIT = { text: '1 node has capacity only beyond the cpus limit of role a', isLimit: true };
const NO_AGENT: NoPlan = { kind: 'noAgent', why: 'no node' };
const BOTH: NoPlan = { kind: 'noVictims', why: 'both', obstacles: [FULL, LIMIT] };

// biome-ignore format: a table
test.each<{ when: string; noPlan: NoPlan; said: Partial<Said>; note: string }>([
  { when: 'a limit hides that no node suits', noPlan: NO_AGENT, said: { isAtLimit: true }, note: 'no node' },
  { when: 'the suitable nodes are too small', noPlan: NO_AGENT, said: { exceedsAllowed: true }, note: 'no node' },
  { when: 'a limit hides a full node', noPlan: BOTH, said: { isAtLimit: true }, note: evenWithoutVictims([FULL]) },
  { when: 'a full node hides a limit', noPlan: BOTH, said: { sentences: ['the node has too little cpus free (it lacks 1 cpus)'] }, note: evenWithoutVictims([LIMIT]) },
])('the note names the further obstacle if $when', ({ noPlan, said, note }) => {
  const nothing = { sentences: [], isAtLimit: false, exceedsAllowed: false };
  expect(noteOnPreemption(noPlan, { ...nothing, ...said })).toBe(note);
});
