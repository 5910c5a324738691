import { GUEST_SETTING } from '../../../../common/model/guest.ts';
import { createSeededRng } from '../../../../common/model/seededRng.ts';
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import type { TemplateHolder } from '../../../../common/schema/decideUnheeded.ts';
import { BATCH_JOBS, DEPLOYMENTS, STATEFUL_SETS } from '../../../../common/schema/kubeKinds.ts';
import { Cache } from '../../runtime/cache.ts';
import { Reflector } from '../../runtime/reflector.ts';
import { whereAllowed } from '../../runtime/whereAllowed.ts';
import type { SchedulerTools } from '../../scheduler/schedulerTools.ts';

export type LabelledOwner = KubeObject & TemplateHolder;

/** The kinds that the operator may watch. */
const KINDS = [BATCH_JOBS, DEPLOYMENTS, STATEFUL_SETS];

/**
 * Watches the owners that have the label of the tier themselves. Their Pods do not show that
 * mistake. The API server selects by the label, so the other owners cost the operator nothing.
 */
export class LabelledOwners {
  readonly #tools: Pick<SchedulerTools, 'kube' | 'clock' | 'log'>;
  readonly #watched = new Map<
    string,
    { readonly cache: Cache<LabelledOwner>; readonly reflector: Reflector<LabelledOwner> }
  >();

  constructor(tools: Pick<SchedulerTools, 'kube' | 'clock' | 'log'>) {
    this.#tools = tools;
  }

  /** Starts to watch a kind, unless it is watched or unknown. The first list reports every object. */
  watch(kind: string, onChange: (owner: LabelledOwner) => void): void {
    const ref = this.#watched.has(kind) ? undefined : KINDS.find((known) => known.kind === kind);
    if (ref === undefined) return;
    const { kube, clock } = this.#tools;
    const log = this.#tools.log.child({ kind });
    // The items of a list do not name their kind.
    const apiVersion = `${ref.group}/${ref.version}`;
    const cache = new Cache<LabelledOwner>({
      log,
      decode: (raw) => ({ ...raw, apiVersion, kind }),
    });
    cache.subscribe((event) => {
      if (event.kind !== 'deleted') onChange(event.object);
    });
    const api = whereAllowed(kube, cache, clock);
    // Only the leader has these watches, so its retries need not differ from those of other replicas.
    const rng = createSeededRng(kind);
    const labelSelector = GUEST_SETTING.tier;
    const reflector = new Reflector({ api, ref, cache, clock, rng, log, labelSelector });
    this.#watched.set(kind, { cache, reflector });
    reflector.start();
  }

  get(kind: string, namespace: string, name: string): LabelledOwner | undefined {
    return this.#watched.get(kind)?.cache.get({ namespace, name });
  }

  stop(): void {
    for (const { reflector } of this.#watched.values()) void reflector.stop();
    this.#watched.clear();
  }
}
