import type { Rng } from '../../../common/ports/rng.ts';
import { NODES, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { timestamp } from '../../../sandbox/fakeApi/objectRules.ts';
import { type FakeApiServer, tolerant } from '../../support/fakeApiServer.ts';
import { Kubelets, type PodStep } from '../../support/kubelets/kubelets.ts';
import { openGates } from '../../support/kubelets/openGates.ts';
import { nodeOf } from '../../support/operatorWorld.ts';
import { setNodeReady } from '../fleet.ts';
import { keyOf } from '../jobs.ts';
import { isTerminal, podsIn } from '../podFacts.ts';
import type { Behaviour } from './story.ts';

/** How long a bad version stays ready. It is shorter than every watch. */
const BRIEFLY_MS = 2500;

const readiness = (afterMs: number, ready: boolean): PodStep => ({ afterMs, ready, started: true });
const NEVER_READY = [readiness(0, false)];

const SCRIPTS: { readonly [Name in Behaviour]?: (watchMs: number) => readonly PodStep[] } = {
  good: () => [],
  killsNodes: () => [],
  crashesEarly: () => [...NEVER_READY, { afterMs: 1000, crashes: 3 }],
  crashesLate: (watchMs) => [
    readiness(watchMs + 1000, true),
    { afterMs: watchMs + 1000 + BRIEFLY_MS, crashes: 3 },
  ],
  flaps: () => [
    readiness(BRIEFLY_MS, true),
    readiness(2 * BRIEFLY_MS, false),
    { afterMs: 2 * BRIEFLY_MS, repeats: true },
  ],
};

/** A dead node is deleted with its Pods after this time. */
const NODE_REMOVAL_MS = 15_000;
const NODE_SIZE = { cpu: '8', memory: '8Gi', pods: '110' };

export interface VersionKubeletsOptions {
  readonly api: FakeApiServer;
  readonly rng: Rng;
  readonly watchMs: number;
  readonly behaviourOf: (pod: Pod) => Behaviour;
  /** Called when a Pod is about to kill its node. */
  readonly onFatal: (pod: Pod) => void;
}

/** Nodes whose containers follow the script of their version. */
export class VersionKubelets extends Kubelets {
  readonly #api: FakeApiServer;
  #nodes = 0;

  constructor({ api, rng, watchMs, behaviourOf, onFatal }: VersionKubeletsOptions) {
    super(api, {
      startMs: () => 100 + rng.int(900),
      lifeOf: (pod) => {
        if (behaviourOf(pod) === 'killsNodes') api.clock.setTimer(BRIEFLY_MS, () => onFatal(pod));
        return SCRIPTS[behaviourOf(pod)]?.(watchMs) ?? NEVER_READY;
      },
      stopMs: (pod) => (isTerminal(pod) ? undefined : 100 + rng.int(1400)),
      endsScriptAtDeletion: true,
    });
    this.#api = api;
    openGates(api);
  }

  addNode(): void {
    this.#nodes += 1;
    this.#api.create(NODES, nodeOf(`node-${this.#nodes}`, NODE_SIZE));
  }

  /** A node dies and another one joins. The node controller marks the Pods as not ready. */
  loseNode(name: string): void {
    const api = this.#api;
    const podsThere = () => podsIn(api).filter(({ spec }) => spec.nodeName === name);
    const patch = (pod: Pod, status: object, by: string): void => {
      if (!isTerminal(pod))
        api.patch(PODS, keyOf(pod), 'merge', { status }, { subresource: 'status', by });
    };
    this.cutOff(name);
    setNodeReady(api, name, 'Unknown', api.clock.nowMs());
    const unready = { status: 'False', lastTransitionTime: timestamp(api.clock.nowMs()) };
    for (const pod of podsThere()) {
      const conditions = pod.status?.conditions?.map((condition) =>
        condition.type === 'Ready' ? { ...condition, ...unready } : condition,
      );
      if (conditions !== undefined) patch(pod, { conditions }, 'node-controller');
    }
    this.addNode();
    api.clock.setTimer(NODE_REMOVAL_MS, () => {
      api.delete(NODES, { name });
      for (const pod of podsThere()) {
        patch(pod, { phase: 'Failed', reason: 'NodeLost' }, 'pod-gc');
        tolerant(() => api.delete(PODS, keyOf(pod), { gracePeriodSeconds: 0, by: 'pod-gc' }));
      }
    });
  }
}
