import { expect, test } from '@jest/globals';
import { GUEST_SETTING } from '../../../common/model/guest.ts';
import { type GuestShape, guestPod } from '../../../test/support/guestPod.ts';
import type { Mobility } from '../scheduler/workload.ts';
import { taskViewOf } from '../tasks/taskView.ts';
import { decideGuestMobility } from './decideGuestMobility.ts';

const labels = { [GUEST_SETTING.movable]: 'true' };
const CLAIM = { volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'c' } }] };

// biome-ignore format: a table
test.each<GuestShape & { pod: string; minCount?: number; moves?: Partial<Mobility> }>([
  { pod: 'a replica', moves: { order: 'OneByOne', mayBeLast: false, keepsNumber: false } },
  { pod: 'a replica that is marked movable', labels, moves: { order: 'OneByOne', mayBeLast: true } },
  { pod: 'a replica that is marked immovable', labels: { [GUEST_SETTING.movable]: 'false' } },
  { pod: 'a replica with a claim', spec: CLAIM },
  { pod: 'a replica that owns Pods', guest: { ownsPods: true } },
  { pod: 'a replica in a gang', guest: { gang: { size: 2 } } },
  { pod: "a StatefulSet's Pod", owner: 'StatefulSet/db', guest: { instance: 3 }, moves: { keepsNumber: true } },
  { pod: "a Job's Pod", owner: 'Job/a' },
  { pod: "a Job's movable Pod", owner: 'Job/a', labels, moves: { order: 'StopFirst' } },
  { pod: 'a movable member of a gang', owner: 'Job/a', labels, guest: { gang: { size: 2 } }, minCount: 2, moves: { order: 'OneByOne', mayBeLast: false } },
  { pod: 'a Pod without a controller', owner: '', labels },
  { pod: 'a Pod of another scheduler', labels, spec: { schedulerName: 'volcano' } },
  { pod: 'a Pod that cannot be evicted', labels, guest: { isEvictable: false } },
  { pod: 'a Pod that names its node', labels, guest: { hasOwnNode: true } },
  { pod: 'a Pod that creates children', labels, guest: { gang: { size: 2, childResources: {} } } },
])('$pod moves as $moves', ({ minCount, moves, ...shape }) => {
  const gang = minCount === undefined ? undefined : { minCount };
  const mobility = decideGuestMobility(taskViewOf(guestPod('db-3', 'ready', shape)), gang);
  if (moves === undefined) expect(mobility).toBeUndefined();
  else expect(mobility).toMatchObject({ ...moves, group: { resources: { cpus: 1000 }, ...(gang && { gang }) } });
});
