import type {
  PersistentVolume,
  PersistentVolumeClaim,
  StorageClass,
} from '../../../../common/schema/kubeObjects.ts';

/** A PersistentVolumeClaim that a template names, and the Pods that use it now. */
export interface ClaimUse {
  readonly name: string;
  readonly claim: PersistentVolumeClaim | undefined;
  /**
   * The claim's storage class, read only while the claim has no volume. Undefined if the class does
   * not exist.
   */
  readonly storageClass?: StorageClass | undefined;
  /** The volume that the claim is bound to. */
  readonly volume: PersistentVolume | undefined;
  /**
   * Agents that can mount the claim's volume. For an unbound claim, agents that can mount a
   * candidate volume. Undefined means all agents.
   */
  readonly reachedFrom: readonly string[] | undefined;
  /** The name of the agent, if only one can mount the claim's volume. */
  readonly onlyAgent?: string | undefined;
  /** Agents that have reached the attach limit of the volume's driver. */
  readonly fullAgents?: readonly string[];
  /** Live Pods that mount the claim, with their agents. */
  readonly users: readonly { readonly pod: string; readonly agent: string }[];
}

/** An ephemeral volume: each Pod gets its own claim, which is deleted with the Pod. */
export interface EphemeralClaim {
  readonly name: string;
  readonly storageClass: StorageClass | undefined;
  /**
   * True if the job's constraints tie each Pod to one agent. That agent is chosen before the Pod's
   * volume exists.
   */
  readonly isTied: boolean;
}

/** True for a storage class without dynamic provisioning. */
export const isStatic = (storageClass: StorageClass | undefined): boolean =>
  storageClass?.provisioner === 'kubernetes.io/no-provisioner';

export const waitsForConsumer = (storageClass: StorageClass | undefined): boolean =>
  storageClass?.volumeBindingMode === 'WaitForFirstConsumer';

/**
 * True while the claim is unbound and waits for its first Pod. kube-scheduler binds the claim when
 * it binds that Pod.
 */
export const isBoundLater = ({ claim, storageClass }: ClaimUse): boolean =>
  claim !== undefined &&
  claim.status?.phase !== 'Bound' &&
  claim.spec.volumeName === undefined &&
  waitsForConsumer(storageClass);

/** True while the claim names its volume but is not marked as bound yet. */
export const isBeingBound = ({ claim }: ClaimUse): boolean =>
  claim?.spec.volumeName !== undefined && claim.status?.phase === 'Pending';

/** Whether only one Pod in the cluster may mount the claim. */
export const isForOnePod = ({ claim }: ClaimUse): boolean =>
  claim?.spec.accessModes?.includes('ReadWriteOncePod') === true;

/** Whether Pods on several agents may mount the claim at the same time. */
export const isShared = ({ claim, volume }: ClaimUse): boolean =>
  (volume ?? claim)?.spec.accessModes?.some(
    (mode) => mode === 'ReadWriteMany' || mode === 'ReadOnlyMany',
  ) === true;
