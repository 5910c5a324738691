import { equalJson, shortHash, stableJson } from '../../../../common/model/hash.ts';
import { hashWithConfig } from '../../../../common/model/templateHash.ts';
import { type JobObject } from '../../../../common/schema/mezzoKinds.ts';
import { readTemplate } from '../../tasks/podTemplateOf.ts';
import type { RevisionSpec } from '../../workloads/revisionSpec.ts';
import { configMarkOf } from './followedConfig.ts';
import { POD_TEMPLATE, type Rules, shortestForm } from './templateForm.ts';

/** A current or earlier template of a job. */
export interface Revision {
  readonly revision: number;
  readonly hash: string;
  readonly spec: RevisionSpec;
  /** The author's description of the change. */
  readonly cause?: string;
}

/**
 * Defaults of fields that were added to `template` after the first release. Add every new default
 * here; otherwise older jobs would seem to have changed.
 */
export const LATER_DEFAULTS: Rules = {};

/**
 * Returns the canonical form of a template. The form does not depend on how the template is written
 * or on the schema version.
 */
function formOf({ template, podTemplate, tier, constraints }: RevisionSpec) {
  const pod = podTemplate && readTemplate({ podTemplate }).pod;
  return {
    template: shortestForm(template, LATER_DEFAULTS),
    podTemplate: shortestForm(pod, POD_TEMPLATE),
    tier,
    constraints,
  };
}

/** Compares the whole templates, because hashes may collide. */
export const isSameTemplate = (left: RevisionSpec, right: RevisionSpec): boolean =>
  left === right || equalJson(formOf(left), formOf(right));

/** A hash of the template alone, which neither a restart nor a change of config alters. */
export function plainHashOf(spec: RevisionSpec): string {
  const hash = plainHashes.get(spec) ?? shortHash(stableJson(formOf(spec)), 10);
  plainHashes.set(spec, hash);
  return hash;
}

const plainHashes = new WeakMap<RevisionSpec, string>();

interface HashedJob {
  readonly spec: JobObject['spec'];
  readonly status?: JobObject['status'];
}

/**
 * Returns a hash that changes with the template, the placement constraints or the followed config,
 * but not when the job is scaled.
 */
export function templateHashOf({ spec, status }: HashedJob): string {
  const restart = 'update' in spec ? spec.update?.restart : undefined;
  const hash = templateHashes.get(spec) ?? shortHash(stableJson({ ...formOf(spec), restart }), 10);
  templateHashes.set(spec, hash);
  const followed = status !== undefined && 'config' in status ? status.config : undefined;
  return hashWithConfig(hash, configMarkOf(spec, followed));
}

const templateHashes = new WeakMap<JobObject['spec'], string>();
