import type { GuestWorld } from '../guests/guestWorld.ts';
import { onNode } from '../jobs.ts';
import type { JobPlan } from '../model/changes.ts';
import { ALLOWS_EXTRA } from '../training/moveFixtures.ts';
import { PRODUCTION, setCpus, untilCpus, untilStopping, WEB } from './limitFixtures.ts';

export interface PromiseOptions {
  /** The time that victims and old tasks need to stop. The promise is open for this long. */
  readonly stopSeconds: number;
  readonly victimRole: string;
}

/** A way in which the service `first` is promised 2 CPUs. It runs on node-1, which has 2 CPUs. */
export interface QuotaPromise {
  /** Returns once the promise is made. */
  readonly open: (world: GuestWorld, options: PromiseOptions) => Promise<void>;
  /** The owner's action that uses the promise, if Mezzo does not use it by itself. */
  readonly claim?: (world: GuestWorld) => void;
  /** The job of each Pod that must stop, in alphabetical order. */
  readonly stops: readonly string[];
}

const spec = onNode('node-1');

const createFirst = (world: GuestWorld, plan: Partial<JobPlan>): void =>
  world.service('first', WEB, 1, { ...PRODUCTION, spec, ...plan });

async function runFirst(world: GuestWorld, cpus: number, stopSeconds = 0): Promise<void> {
  createFirst(world, { cpus, stopSeconds });
  await world.until(() => world.serviceStatus('first').revisions?.[0]?.good === true, 30);
}

async function runVictim(world: GuestWorld, cpus: number, options: PromiseOptions): Promise<void> {
  world.service('victim', options.victimRole, 1, { cpus, stopSeconds: options.stopSeconds, spec });
  await untilCpus(world, 'victim', cpus);
}

export const PROMISES = {
  growth: {
    async open(world, { stopSeconds }) {
      await runFirst(world, 1, stopSeconds);
      setCpus(world, 'first', 2);
      await untilStopping(world, 'first');
    },
    stops: ['first'],
  },
  preemption: {
    async open(world, options) {
      await runVictim(world, 2, options);
      createFirst(world, { cpus: 2 });
      await untilStopping(world, 'victim');
    },
    stops: ['victim'],
  },
  rollback: {
    async open(world) {
      await runFirst(world, 2);
      const template = { resources: { cpus: 1 } };
      world.editService('first', { update: { watchSeconds: 40 }, template });
      await untilCpus(world, 'first', 1);
    },
    claim: (world) => setCpus(world, 'first', 2),
    stops: ['first', 'first'],
  },
  'preempting growth': {
    async open(world, options) {
      await runVictim(world, 1, options);
      await runFirst(world, 1, options.stopSeconds);
      setCpus(world, 'first', 2);
      await untilStopping(world, 'first', 'victim');
    },
    stops: ['first', 'victim'],
  },
  gang: {
    async open(world, options) {
      await runVictim(world, 2, options);
      createFirst(world, { instances: 2, spec: { ...spec, gang: { minCount: 2 } } });
      await untilStopping(world, 'victim');
    },
    stops: ['victim'],
  },
  /** A production task cannot be preempted, so it moves to node-2. */
  move: {
    async open(world, { stopSeconds, victimRole }) {
      world.cordon('node-2', true);
      await world.pass(1);
      await world.serve('moved', victimRole, 1, { ...PRODUCTION, stopSeconds, spec: ALLOWS_EXTRA });
      world.cordon('node-2', false);
      createFirst(world, { cpus: 2 });
      await untilStopping(world, 'moved');
    },
    stops: ['moved'],
  },
} as const satisfies Record<string, QuotaPromise>;
