import { expect, test } from '@jest/globals';
import { microTime } from '../../../common/model/timestamps.ts';
import { Deployment } from './controllers.ts';
import type { StoredEvent } from './guestFacts.ts';
import { GuestWorld } from './guestWorld.ts';
import { judgeEvent } from './judgeEvents.ts';

test.each([
  { name: 'is right', skew: {} },
  { name: 'is behind', skew: { offsetMs: -60_000 } },
  { name: 'is ahead', skew: { offsetMs: 60_000 } },
  { name: 'runs slow', skew: { rate: 0.5 } },
  { name: 'runs fast', skew: { rate: 2 } },
])('an event is judged at its last observation, by a clock that $name', async ({ skew }) => {
  const world = await GuestWorld.start({ nodes: [1] });
  const clock = world.clock.forProcess(skew);
  world.books.facts.operatorClocks.set('writer', clock);
  await world.pass(20);
  const whileEmptyMs = clock.nowMs();
  await world.pass(1);
  await world.deploy('batch/first', 1);
  world.run(Deployment, 'batch/second', 1);
  await world.pass(30);
  const guest = world.pods.find(({ metadata }) => metadata.name.startsWith('second'));
  const isTrue = (note: string, observedMs: number): boolean => {
    const event: StoredEvent = {
      metadata: { name: 'event' },
      regarding: { uid: guest?.metadata.uid ?? '' },
      type: 'Normal',
      reason: 'Pending',
      note,
      eventTime: microTime(0),
      series: { lastObservedTime: microTime(observedMs) },
    };
    return judgeEvent(world.books, event, 'writer').length === 0;
  };
  const verdicts = (note: string) =>
    [whileEmptyMs, clock.nowMs()].map((atMs) => isTrue(note, atMs));
  expect(verdicts('1 of 1 nodes has capacity')).toEqual([true, false]);
  expect(verdicts('1 node is filled by Pods that Mezzo does not manage')).toEqual([false, true]);
  expect(verdicts('on node-1, 1 counted Pod (role batch) requests 1 cpus')).toEqual([false, false]);
});
