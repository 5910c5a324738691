import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { FakeApiServer } from '../../support/fakeApiServer.ts';
import { isRunning } from '../guests/guestFacts.ts';
import { GuestWorld } from '../guests/guestWorld.ts';
import { FAILS_TO_START } from '../kubelet.ts';
import { isTerminal, podsIn } from '../podFacts.ts';

const sharing = { reclaim: 'Never', afterMs: 5_000, minRunMs: 0 } as const;

/** The services of simulations have `maxSurge: 0` unless they get this spec. */
export const ALLOWS_EXTRA = { update: { watchSeconds: 0, maxSurge: 1 } };

export const startWithMoves = (nodes = [4, 4, 4], move = true) =>
  GuestWorld.start({ nodes, config: { move, sharing } });

/** Returns the Pods of a job or an owner that have not ended. */
export const livePods = (api: FakeApiServer, app: string): readonly Pod[] =>
  podsIn(api).filter((pod) => pod.metadata.labels?.['app'] === app && !isTerminal(pod));

export const uidsOf = (api: FakeApiServer, app: string) =>
  livePods(api, app)
    .map(({ metadata }) => metadata.uid ?? '')
    .sort();

/** Returns a reader of the lowest number of running Pods from now on. */
export function watchFewest(api: FakeApiServer, app: string): () => number {
  let fewest = Infinity;
  api.onCommit(() => {
    const running = livePods(api, app).filter(
      (pod) => isRunning(pod) && !pod.metadata.deletionTimestamp,
    );
    fewest = Math.min(fewest, running.length);
  });
  return () => fewest;
}

/** No further Pod of the job or owner starts, as when its image has been deleted. */
export function breakNewPods({ api, clock }: Pick<GuestWorld, 'api' | 'clock'>, app: string): void {
  api.onCommit(({ ref, change: { object, previous } }) => {
    if (ref.plural !== PODS.plural || previous || object.metadata.labels?.['app'] !== app) return;
    const patch = { metadata: { annotations: { [FAILS_TO_START]: 'true' } } };
    clock.setTimer(0, () => api.patch(PODS, object.metadata, 'merge', patch, { by: 'user' }));
  });
}

export const heldRoom = (world: GuestWorld) =>
  world.leader.operator.parts().controllers.holds.list();

export const recordsOf = (world: GuestWorld, name = 'big') =>
  (world.serviceStatus(name).preemptions ?? []).map(({ rule, phase }) => `${rule} ${phase}`);

export const untilRuns = (world: GuestWorld, name: string, count = 1, seconds = 120) =>
  world.until(() => world.runningTasks(name).length === count, seconds);
