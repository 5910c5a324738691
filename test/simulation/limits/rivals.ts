import { RESERVATIONS, type ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import { PretendFramework } from '../../support/pretendFramework.ts';
import { Deployment } from '../guests/controllers.ts';
import { wasAdmitted } from '../guests/guestFacts.ts';
import { onHost } from '../guests/guestPlan.ts';
import type { GuestWorld } from '../guests/guestWorld.ts';
import { resize } from '../guests/resize.ts';
import { onNode } from '../jobs.ts';
import { TOPOLOGY } from '../model/changes.ts';
import { objectName } from '../storyAuthor.ts';
import { PRODUCTION, runningCpus, setCpus, untilLeader } from './limitFixtures.ts';

export interface Rival {
  readonly hasCpu: () => boolean;
  /** Repeats a request that does not wait for quota. */
  readonly retry?: () => void;
  /** Returns the states of a framework's tasks that were refused or have ended. */
  readonly failures?: () => readonly string[];
}

type StartRival = (world: GuestWorld, role: string) => Rival | Promise<Rival>;

const spec = onNode('node-2');
const guest = { ...PRODUCTION, ...onHost('node-2') };

/** The ways to ask for one more CPU. No rival uses node-1, so it competes only for quota. */
export const RIVALS = {
  job(world, role) {
    world.service('rival', role, 1, { ...PRODUCTION, spec });
    return { hasCpu: () => runningCpus(world, 'rival') === 1 };
  },
  gang(world, role) {
    const gang = { minCount: 2 };
    world.service('rival', role, 2, { ...PRODUCTION, cpus: 0.5, spec: { ...spec, gang } });
    return { hasCpu: () => runningCpus(world, 'rival') === 1 };
  },
  Deployment(world, role) {
    world.run(Deployment, `${objectName(role)}/rival`, 1, guest);
    return { hasCpu: () => runningCpus(world, 'rival') === 1 };
  },
  /** No second scheduler runs, so the Pod is admitted but never gets a node or a pool. */
  'other scheduler'(world, role) {
    const plan = { ...guest, podSpec: { schedulerName: 'second' } };
    const owner = world.run(Deployment, `${objectName(role)}/rival`, 1, plan);
    return { hasCpu: () => owner.pods.some(wasAdmitted) };
  },
  update(world) {
    setCpus(world, 'other', 2);
    return { hasCpu: () => runningCpus(world, 'other') === 2 };
  },
  /** The chart's policy does not run here, so the operator must take the CPU back. */
  resize(world) {
    const retry = () => resize(world.api, world.runningTasks('other')[0], '2');
    retry();
    return { hasCpu: () => runningCpus(world, 'other') === 2, retry };
  },
  async framework(world, role) {
    const framework = new PretendFramework(world.clock, role);
    framework.wanted = 1;
    framework.agents = /node-2/;
    await untilLeader(world);
    void framework.subscribe(world.leader.operator);
    const states = () => framework.updates().map(({ state }) => state);
    return {
      hasCpu: () => states().at(-1) === 'TASK_RUNNING',
      failures: () => states().filter((state) => !/STAGING|STARTING|RUNNING/.test(state)),
    };
  },
  /** It selects an empty node, where it covers no running task. */
  Reservation(world, role) {
    const name = 'rival';
    world.apply({ kind: 'node', name: 'node-3', cpus: 1 });
    world.reserve(name, { role, resources: { cpus: 1 }, selector: { [TOPOLOGY.host]: 'node-3' } });
    const status = () => (world.get(RESERVATIONS, name) as ReservationObject).status;
    return { hasCpu: () => status()?.agents?.length === 1 };
  },
} as const satisfies Record<string, StartRival>;
