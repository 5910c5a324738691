import { ANNOTATION, LABEL } from '../../../common/model/labels.ts';
import { invariant } from '../../../common/model/result.ts';
import { PODS, SERVICES } from '../../../common/schema/kubeKinds.ts';
import type { Pod, Service } from '../../../common/schema/kubeObjects.ts';
import { SERVICE_JOBS, type ServiceJobObject } from '../../../common/schema/mezzoKinds.ts';
import type { FakeApiServer } from '../../support/fakeApiServer.ts';
import { isLost, isTerminal, podsIn } from '../podFacts.ts';
import { allSteps, JOB, type Story, type Version } from './story.ts';

// The job and its Pods as the owner sees them with kubectl.

type Status = NonNullable<ServiceJobObject['status']>;

/** A Pod of the job that has not ended and is not lost. */
export interface Instance {
  readonly pod: Pod;
  readonly name: string;
  readonly number: number;
  readonly version: Version;
  /** True once the Pod is being deleted or has been taken out of the job's Services. */
  readonly isStopping: boolean;
  readonly isReady: boolean;
  /** When the Pod was created, on the monotonic clock. */
  readonly createdMs: number;
}

export interface Scene {
  readonly nowMs: number;
  readonly generation: number;
  readonly spec: ServiceJobObject['spec'];
  readonly status: Status;
  /** Whether the status describes the current spec. */
  readonly isObserved: boolean;
  readonly isReady: boolean;
  readonly isReconciling: boolean;
  /** Reason and message of the condition Ready. */
  readonly reason: string;
  readonly message: string;
  /** The reason of the condition Stalled, if that is true. */
  readonly stalled: string | undefined;
  readonly approval: string | undefined;
  readonly instances: readonly Instance[];
  readonly service: Service | undefined;
}

export const imageOf = (pod: Pod): string => pod.spec.containers[0]?.image ?? '';
export const isGood = ({ behaviour }: Version): boolean => behaviour === 'good';
export const readyOf = ({ instances }: Scene): readonly Instance[] =>
  instances.filter(({ isReady }) => isReady);
export const names = (instances: readonly Instance[]): string =>
  instances.map(({ name, version }) => `${name} (${version.image})`).join(', ');

/** Reads scenes from the API server. */
export class Observer {
  readonly #api: FakeApiServer;
  readonly #versions: ReadonlyMap<string, Version>;
  readonly #createdMs = new Map<string | undefined, number>();

  constructor(api: FakeApiServer, story: Story) {
    const { first, badDay } = story;
    const applied = allSteps(story).flatMap(({ action }) =>
      action.kind === 'apply' ? action.version : [],
    );
    this.#api = api;
    this.#versions = new Map(
      [first, badDay?.repair ?? first, ...applied].map((version) => [version.image, version]),
    );
    api.onCommit(({ ref, change }) => {
      if (ref.plural === PODS.plural && change.type === 'added')
        this.#createdMs.set(change.object.metadata.uid, api.clock.monotonicMs());
    });
  }

  versionOf(pod: Pod): Version {
    const version = this.#versions.get(imageOf(pod));
    invariant(version !== undefined, `the story has no image ${imageOf(pod)}`);
    return version;
  }

  instanceOf(pod: Pod): Instance | undefined {
    if (isTerminal(pod) || isLost(pod)) return undefined;
    const { name, uid, labels = {}, annotations = {}, deletionTimestamp } = pod.metadata;
    const hasLeft = labels[LABEL.jobUid] === undefined && ANNOTATION.killedAt in annotations;
    const isStopping = deletionTimestamp !== undefined || hasLeft;
    const ready = pod.status?.conditions?.find(({ type }) => type === 'Ready');
    return {
      pod,
      name,
      number: Number(labels[LABEL.instance]),
      version: this.versionOf(pod),
      isStopping,
      isReady: !isStopping && ready?.status === 'True',
      createdMs: this.#createdMs.get(uid) ?? 0,
    };
  }

  read(): Scene {
    const api = this.#api;
    const { metadata, spec, status = {} } = api.peek(SERVICE_JOBS, JOB) as ServiceJobObject;
    const condition = (name: string) => status.conditions?.find(({ type }) => type === name);
    const [ready, stalled] = [condition('Ready'), condition('Stalled')];
    return {
      nowMs: api.clock.monotonicMs(),
      generation: metadata.generation ?? 0,
      spec,
      status,
      isObserved: status.observedGeneration === metadata.generation,
      isReady: ready?.status === 'True',
      isReconciling: condition('Reconciling')?.status === 'True',
      reason: ready?.reason ?? '',
      message: ready?.message ?? '',
      stalled: stalled?.status === 'True' ? stalled.reason : undefined,
      approval: status.update?.approval,
      instances: podsIn(api)
        .flatMap((pod) => this.instanceOf(pod) ?? [])
        .toSorted((left, right) => left.number - right.number),
      service: api.peek(SERVICES, JOB) as Service | undefined,
    };
  }
}
