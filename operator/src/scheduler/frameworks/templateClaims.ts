import type { PlacementConstraint } from '../../../../common/model/job.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { FrameworkObject } from '../../../../common/schema/mezzoKinds.ts';
import { logIfBug } from '../../runtime/tryEach.ts';
import { podTemplateOf } from '../../tasks/podTemplateOf.ts';
import type { SchedulerTools } from '../schedulerTools.ts';

type Rules = readonly PlacementConstraint[];

export interface ClaimSources extends Pick<SchedulerTools, 'clock' | 'log'> {
  /** Resolves with undefined if the Pod's claims cannot be used now. */
  readonly readClaims: (
    pod: Pod,
  ) => Promise<{ readonly constraints: Rules; readonly boundLater: boolean } | undefined>;
}

/** The operator does not watch claims, so it reads them again after this time. */
const READ_MS = 30_000;

/**
 * A framework's Pod template may mount PersistentVolumeClaims, which only some nodes can reach. This
 * class reads the claims in the background and turns them into placement rules, so that Mezzo makes
 * room for the framework's tasks only on such nodes.
 */
export class TemplateClaims {
  readonly #sources: ClaimSources;
  #entries = new Map<string | undefined, { rules?: Rules | undefined; dueMs: number }>();

  constructor(sources: ClaimSources) {
    this.#sources = sources;
  }

  /** Returns no rules for a template without claims, and undefined while its claims are unread or unusable. */
  rulesOf(template: string | undefined): Rules | undefined {
    return this.#entries.has(template) ? this.#entries.get(template)?.rules : [];
  }

  /** Begins to read the claims of the templates that waiting tasks name, if they are due. */
  refresh({ metadata, spec }: FrameworkObject, isWanted: (template: string) => boolean): void {
    const { clock, log, readClaims } = this.#sources;
    const former = this.#entries;
    this.#entries = new Map();
    for (const template of spec.templates ?? []) {
      const pod = isWanted(template.name) ? podTemplateOf(template) : undefined;
      if (!pod?.spec.volumes?.some((volume) => volume.persistentVolumeClaim)) continue;
      const entry = former.get(template.name) ?? { dueMs: 0 };
      this.#entries.set(template.name, entry);
      if (clock.monotonicMs() < entry.dueMs) continue;
      entry.dueMs = clock.monotonicMs() + READ_MS;
      void readClaims({ apiVersion: 'v1', kind: 'Pod', metadata, spec: pod.spec }).then(
        // Only kube-scheduler can bind a `boundLater` claim, and it never sees a framework's Pod.
        (claims) => (entry.rules = claims?.boundLater ? undefined : claims?.constraints),
        logIfBug(log),
      );
    }
  }
}
