import type { PersistentVolume } from '../../../../common/schema/kubeObjects.ts';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { type ClaimUse, isBoundLater } from '../../workloads/claims/claimUse.ts';
import { type ClaimSlot, isLeaving, otherJobOf } from './decideClaimWrite.ts';

/** An instance's claim with its volume. */
export interface InstanceClaim extends ClaimSlot, ClaimUse {
  /** Why the API server refused the last write to the claim. */
  readonly refusal?: string | undefined;
}

type Check = (use: InstanceClaim, job: ServiceJobObject) => string | false;

const startEmpty = ({ instance }: InstanceClaim): string =>
  `delete the claim to start instance ${instance} with an empty volume`;
const CORRECT = 'correct spec.volumeClaimTemplates and delete the claim';

/**
 * Each check completes the sentence "PersistentVolumeClaim NAME …". The first that applies wins.
 */
const CHECKS: readonly Check[] = [
  ({ claim, refusal }) =>
    claim === undefined &&
    refusal !== undefined &&
    `cannot be created: ${refusal}; correct spec.volumeClaimTemplates, or the quota or policy that refuses it`,
  ({ claim, instance }, job) =>
    claim !== undefined &&
    isLeaving(job, claim) &&
    `is being deleted; copy what you need from it now: once no Pod uses it, instance ${instance} starts with a new, empty volume`,
  ({ claim }, job) => {
    const other = claim && otherJobOf(job, claim);
    return (
      other !== undefined &&
      `belongs to job ${other}; create this job again with another name, or another name of the template`
    );
  },
  (use) =>
    use.claim?.status?.phase === 'Lost' &&
    `has lost its volume ${use.claim.spec.volumeName}; restore that PersistentVolume, or ${startEmpty(use)}`,
  ({ claim }, { spec }) =>
    claim?.spec.volumeMode === 'Block' &&
    spec.template !== undefined &&
    `is a raw block device, which spec.template cannot mount; use a podTemplate, or ${CORRECT}`,
  (use) =>
    use.volume !== undefined &&
    !isZonal(use.volume) &&
    use.reachedFrom?.length === 0 &&
    `has its volume ${use.volume.metadata.name} on no node of the cluster; bring that node back, or ${startEmpty(use)}`,
  (use) =>
    isBoundLater(use) &&
    use.reachedFrom?.length === 0 &&
    `finds no volume: storage class ${use.claim?.spec.storageClassName} has no free volume that fits and does not provision volumes; add a PersistentVolume, or ${CORRECT}`,
  ({ claim, storageClass }) => {
    if (claim === undefined || claim.spec.volumeName || storageClass !== undefined) return false;
    const className = claim.spec.storageClassName;
    if (className === undefined)
      return `names no storage class, and none is the default; ${CORRECT}`;
    return (
      className !== '' &&
      `requests storage class ${className}, which does not exist; create the class, or ${CORRECT}`
    );
  },
];

/** Returns why the instance cannot start with this claim, and what its owner can do. */
export function whyUnusable(use: InstanceClaim, job: ServiceJobObject): string | undefined {
  const why = CHECKS.map((check) => check(use, job)).find((found) => found !== false);
  return why && `PersistentVolumeClaim ${use.name} ${why}`;
}

/** Returns which Pod must end before the instance can start with this claim. */
export const whyStillMounted = ({ name, twin }: InstanceClaim): string | undefined =>
  twin &&
  `PersistentVolumeClaim ${name} is still mounted by Pod ${twin}, which ran this instance before; the instance starts when that Pod has ended`;

/** Returns why a claim that can be used is not as the job's spec asks. */
export const whyOutdated = ({ name, claim, refusal }: InstanceClaim): string | undefined =>
  claim === undefined || refusal === undefined
    ? undefined
    : `PersistentVolumeClaim ${name} cannot be changed to match the job's spec: ${refusal}; remove the cause, or undo the change`;

/** Any new node in the zone can mount such a volume, so its instance only waits for room. */
function isZonal({ spec }: PersistentVolume): boolean {
  return (spec.nodeAffinity?.required?.nodeSelectorTerms ?? []).some(
    ({ matchExpressions = [], matchFields = [] }) =>
      matchFields.length === 0 && matchExpressions.every(({ key }) => /\/(zone|region)$/.test(key)),
  );
}
