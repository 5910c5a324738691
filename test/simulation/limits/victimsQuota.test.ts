import { expect, test } from '@jest/globals';
import { StoryFramework } from '../everything/framework.ts';
import type { GuestWorld } from '../guests/guestWorld.ts';
import {
  PRODUCTION,
  startWithLimit,
  untilCpus,
  usedCpus,
  WEB,
  watchPods,
} from './limitFixtures.ts';

/** Each owner keeps two preemptible tasks of 1 CPU, and replaces those that end. */
const OWNERS = {
  job: (world: GuestWorld) => world.service('job', WEB, 2),
  framework(world: GuestWorld) {
    const framework = new StoryFramework(world.api, { role: WEB, tier: 'preemptible', cpus: 1 });
    const poll = (): void => {
      framework.poll(world.leader.operator);
      world.clock.setTimer(1000, poll);
    };
    framework.addTasks(2);
    poll();
  },
};

test.each(['job', 'framework'] as const)(
  'a %s that is preempted for its quota does not take it back while a slower victim stops',
  async (owner) => {
    const world = await startWithLimit('role', 4, { nodes: [4, 4] });
    world.service('slow', 'batch', 2, { cpus: 3, stopSeconds: 25 });
    await untilCpus(world, 'slow', 6);
    OWNERS[owner](world);
    await world.pass(8);
    expect(usedCpus(world)).toBe(2);

    const seen = watchPods(world);
    world.service('urgent', WEB, 1, { ...PRODUCTION, cpus: 4 });
    await untilCpus(world, 'urgent', 4);
    expect(seen.stopped.toSorted()).toEqual([owner, owner, 'slow']);
    expect(seen.peakCpus).toBe(4);
  },
);
