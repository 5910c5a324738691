import {
  ADMISSION_GATE,
  NAMESPACE_ADMIT,
  NAMESPACE_PROTECT_STATEFUL,
} from '../../../common/model/guest.ts';
import { LABEL } from '../../../common/model/labels.ts';
import type { KubeObject } from '../objects.ts';
import { compareFields, type Mismatch } from './compareFields.ts';
import { subjectOf } from './facts.ts';
import type { ReleasedFields } from './releasedFields.ts';

export interface InstalledCrd extends KubeObject {
  readonly spec: {
    readonly group: string;
    readonly names: { readonly kind: string; readonly plural: string };
    readonly scope: string;
  };
}

export interface ClusterObject extends KubeObject {
  readonly spec?: { readonly schedulingGates?: readonly { readonly name: string }[] };
  readonly status?: {
    readonly result?: string;
    readonly observedGeneration?: number;
    readonly update?: { readonly finishedAt?: string };
  };
}

/** A ControllerRevision of a ServiceJob. */
export interface Revision extends KubeObject {
  readonly data?: object;
}

export interface RollbackFacts {
  readonly release: ReleasedFields;
  readonly crds: readonly InstalledCrd[];
  /** Mezzo's objects, namespaces and Pods. */
  readonly objects: readonly ClusterObject[];
  readonly revisions?: readonly Revision[];
}

/** The ways in which a rollback harms an object, the worst first. */
const REASONS = {
  ObjectDeleted: {
    effect:
      'the release lacks this kind, and Helm deletes its CRD, the object and all that it owns',
    remedy: 'upgrade with crds.keep=true first',
  },
  TemplateLost: {
    effect:
      "the release's CRDs delete these fields for good, and tasks are started or replaced without them",
    remedy:
      'save the job with kubectl get -o yaml; then rewrite it without these fields and wait until its update has finished, or delete it',
  },
  UpdateUnfinished: {
    effect: 'tasks may still run an earlier template with these fields, which the release lacks',
    remedy: 'wait until the update has finished; mezzo job why says what holds it back',
  },
  FieldLost: {
    effect: 'the release ignores these fields, and its CRDs delete them for good',
    remedy:
      'save the object with kubectl get -o yaml; then remove these fields, or delete the object',
  },
  ValueRefused: {
    effect:
      'the release needs these fields or does not accept their values, so it may stop managing the object',
    remedy: 'give these fields values that the release accepts, or delete the object',
  },
  LeftAlone: {
    effect:
      'the release keeps the object and its tasks, but changes nothing in it and replaces no task',
    remedy: 'remove these settings, or upgrade again soon',
  },
  KindUnknown: {
    effect: 'the release lacks this kind: the object stays, but nothing acts on it any more',
    remedy: 'delete the object, or upgrade again soon',
  },
  NotProtected: {
    effect: `the release ignores the label ${NAMESPACE_PROTECT_STATEFUL}, so it may evict this namespace's databases`,
    remedy: `label their Pods and templates mezzo.dev/tier=production; then kubectl label namespace NAME ${NAMESPACE_PROTECT_STATEFUL}-`,
  },
  NotAdmitted: {
    effect: "the release has no gate, so this namespace's Pods start without regard to quotas",
    remedy: `kubectl label namespace NAME ${NAMESPACE_ADMIT}-`,
  },
  StaysGated: {
    effect: 'the release removes no gates, so the Pod never starts',
    remedy: `remove the label ${NAMESPACE_ADMIT} from its namespace; then npm run ungate -- --now`,
  },
} as const;

type Reason = keyof typeof REASONS;

export interface Harm {
  readonly kind: string;
  readonly namespace?: string;
  readonly name: string;
  readonly reason: string;
  readonly fields: readonly string[];
  readonly effect: string;
  readonly remedy: string;
  /** False if the command cannot know whether the harm will happen. */
  readonly isKnown: boolean;
  /** Why the object is listed, if no field is the cause. */
  readonly why?: string;
  /** The names of the running Pods that are affected, if no field is the cause. */
  readonly tasks?: readonly string[];
}

type Finding = readonly [reason: Reason, field?: string];

/** Lists the objects with kinds or settings that a release lacks: one entry for each object and reason. */
export function decideHarms(facts: RollbackFacts): readonly Harm[] {
  const findings = facts.objects.map((object) => ({ object, found: findingsOf(object, facts) }));
  return (Object.keys(REASONS) as Reason[]).flatMap((reason) =>
    findings.flatMap(({ object, found }) => {
      const own = found.filter(([its]) => its === reason);
      if (own.length === 0) return [];
      const fields = [...new Set(own.flatMap(([, field]) => field ?? []))];
      return { ...subjectOf(object), reason, fields, ...REASONS[reason], isKnown: true };
    }),
  );
}

function findingsOf(object: ClusterObject, facts: RollbackFacts): readonly Finding[] {
  const { release, crds, revisions = [] } = facts;
  const crd = crds.find(({ spec }) => spec.names.kind === object.kind);
  // The gate came with PodSets, which the operator derives from Pods.
  if (crd === undefined)
    return release.kinds['PodSet'] === undefined
      ? gateFindings(object)
      : protectionFindings(object, release);
  const isFinished = object.kind === 'AdhocJob' && object.status?.result !== undefined;
  if (object.kind === 'PodSet' || isFinished) return [];
  const released = release.kinds[object.kind];
  if (released === undefined) return [[isDeletedByHelm(crd) ? 'ObjectDeleted' : 'KindUnknown']];
  const findings = compareFields(object, released).map(
    (mismatch): Finding => [
      release.keepsLaterSettings ? 'LeftAlone' : reasonOf(mismatch),
      mismatch.path,
    ],
  );
  if (findings.length > 0 || release.keepsLaterSettings || !mayBeUpdating(object)) return findings;
  return revisions
    .filter(({ metadata }) => metadata.labels?.[LABEL.jobUid] === object.metadata.uid)
    .flatMap(({ data }) => compareFields({ spec: { ...object.spec, ...data } }, released))
    .map(({ path }) => ['UpdateUnfinished', path]);
}

const mayBeUpdating = ({ kind, metadata, status = {} }: ClusterObject): boolean =>
  kind === 'ServiceJob' &&
  (status.observedGeneration !== metadata.generation ||
    (status.update !== undefined && status.update.finishedAt === undefined));

function reasonOf({ kind, path }: Mismatch): Reason {
  if (kind === 'refused') return 'ValueRefused';
  return /\.(template|podTemplate|volumeClaimTemplates)\b/.test(path)
    ? 'TemplateLost'
    : 'FieldLost';
}

function gateFindings({ kind, metadata, spec }: ClusterObject): readonly Finding[] {
  if (kind === 'Namespace')
    return metadata.labels?.[NAMESPACE_ADMIT] === 'true' ? [['NotAdmitted']] : [];
  const isGated = spec?.schedulingGates?.some(({ name }) => name === ADMISSION_GATE) === true;
  return isGated ? [['StaysGated']] : [];
}

/** The label came with the first release that keeps later settings. */
const protectionFindings = (
  { kind, metadata }: ClusterObject,
  release: ReleasedFields,
): readonly Finding[] =>
  kind === 'Namespace' &&
  metadata.labels?.[NAMESPACE_PROTECT_STATEFUL] === 'true' &&
  !release.keepsLaterSettings
    ? [['NotProtected']]
    : [];

const isDeletedByHelm = ({ metadata: { annotations = {} } }: InstalledCrd): boolean =>
  annotations['meta.helm.sh/release-name'] !== undefined &&
  annotations['helm.sh/resource-policy'] !== 'keep';
