import { expect, test } from '@jest/globals';
import type { PendingTask, TaskGroup } from '../../../common/model/job.ts';
import { waitingGroup } from '../../../test/support/preemptionState.ts';
import { type Hold, PURPOSES } from '../capacity/hold.ts';
import { isPinned, withoutWaitingGangs } from './gangStarts.ts';

const IN_ZONE = { gang: { minCount: 2, topologyKey: 'zone' } };
const pinnedTo = (attribute: string, ofGang = true) =>
  ({
    ...IN_ZONE,
    constraints: [{ attribute, operator: 'In', values: ['x'], ...(ofGang && { ofGang }) }],
  }) as const;

// biome-ignore format: a table
test.each<{ when: string; holds: Hold['state'][]; hasBegun?: boolean; group?: Partial<TaskGroup>; first?: Partial<PendingTask>; start: number[] }>([
  { when: 'two have usable holds', holds: ['usable', 'usable'], start: [0, 1] },
  { when: 'one hold still waits', holds: ['usable', 'waiting'], start: [] },
  { when: 'one of the two is elastic', holds: ['usable', 'usable'], first: { isElastic: true }, start: [] },
  { when: 'one does not exist yet', holds: ['usable', 'usable'], first: { isExpected: true }, start: [1] },
  { when: 'the gang runs', holds: ['waiting'], hasBegun: true, start: [0, 1, 2] },
  { when: 'its pool is not known yet', holds: ['usable'], hasBegun: true, group: { gang: { minCount: 2, choosesPool: true } }, start: [0] },
  { when: 'its zone is not known yet', holds: [], hasBegun: true, group: pinnedTo('zone', false), start: [] },
  { when: 'only its pool is known', holds: [], hasBegun: true, group: pinnedTo('pool'), start: [] },
  { when: 'its zone is known', holds: [], hasBegun: true, group: pinnedTo('zone'), start: [0, 1, 2] },
  { when: 'a declared member has a planned place', holds: ['waiting'], hasBegun: true, group: { gang: { minCount: 2, needsEachPart: true } }, start: [1, 2] },
])('of three members of a gang of two, $start may start if $when', ({ holds: states, hasBegun = false, group: more, first, start }) => {
  const group = waitingGroup({}, { gang: { minCount: 2 }, ...more });
  const pending = [0, 1, 2].map((instance) => ({ group, instance, generation: 0, podName: '', sinceMs: 0, ...(instance === 0 && first) }));
  const holds = states.map((state, instance) => ({ jobKey: group.jobKey, instance, state, purpose: PURPOSES.startingGang }) as Hold);
  const single = { ...pending[1], group: waitingGroup({}, { jobKey: 'other' }), instance: 9 } as PendingTask;
  expect(withoutWaitingGangs({ pending: [...pending, single], holds, hasStayingTask: () => hasBegun }).map(({ instance }) => instance)).toEqual([...start, 9]);
});

test('a gang is pinned by the rule for its topology key, whatever other rules it has', () => {
  const constraints = [...pinnedTo('rack').constraints, ...pinnedTo('zone').constraints];
  expect(
    [constraints, []].map((rules) =>
      isPinned(waitingGroup({}, { ...IN_ZONE, constraints: rules })),
    ),
  ).toEqual([true, false]);
});
