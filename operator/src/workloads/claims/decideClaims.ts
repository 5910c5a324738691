import type { PlacementConstraint, TaskGroup } from '../../../../common/model/job.ts';
import { add, type Resources } from '../../../../common/model/resources.ts';
import {
  type ClaimUse,
  type EphemeralClaim,
  isBeingBound,
  isBoundLater,
  isForOnePod,
  isShared,
} from './claimUse.ts';
import { whyNoClaim, whyNoEphemeral } from './whyNoClaim.ts';

/** The limits that a template's claims put on its tasks: where they may start, and how many. */
export interface ClaimsVerdict {
  /** Why no task can start until a user changes something. */
  readonly fault?: string;
  /** True if `fault` does not apply to tasks that are already waiting for their claims. */
  readonly exceptWaiting?: boolean;
  /** Why no task can start until another Pod ends or a volume is ready. */
  readonly busy?: string;
  /**
   * Whether tasks must start one at a time. Tasks started together might be placed on different
   * agents that cannot share the volume.
   */
  readonly oneByOne: boolean;
  /**
   * Name of a claim that tasks on two agents cannot mount at the same time. An update stops the old
   * task first.
   */
  readonly exclusive?: string;
  /** A claim that a second task cannot mount, not even on the same agent. */
  readonly onePod?: string;
  /** The resources that one task is charged for its devices. */
  readonly devices?: Resources;
  /** The requested resources that no agent has, because kube-scheduler serves them with a claim. */
  readonly replaced?: readonly string[];
  /** Maximum number of tasks that can get free devices. If unset, there is no limit. */
  readonly most?: number;
  /** True if kube-scheduler must bind a claim or volume together with the Pod. */
  readonly boundLater?: boolean;
  readonly constraints: readonly PlacementConstraint[];
  /**
   * Replaces `constraints` for a task that starts only after other tasks of the job have ended and
   * freed their claims. Defaults to `constraints`.
   */
  readonly onceFreed?: readonly PlacementConstraint[];
  /** The hosts in `onceFreed` on which a taint keeps some devices from the task. */
  readonly tainted?: readonly string[];
}

/**
 * Applies kube-scheduler's volume rules. Mezzo needs them because it places Pods itself: a Pod
 * would wait forever on an agent that cannot mount its volume. If a claim is unbound, the first
 * task starts alone and binds it. The other tasks then go to the same agent.
 * Source: Kubernetes `pkg/scheduler/framework/plugins/volumebinding` and `volumerestrictions`.
 */
export function decideClaims(
  uses: readonly ClaimUse[],
  writtenAs: 'template' | 'podTemplate' = 'template',
  ephemeral: readonly EphemeralClaim[] = [],
): ClaimsVerdict {
  const fault = [
    ...uses.map((use) => whyNoClaim(use, writtenAs)),
    ...ephemeral.map(whyNoEphemeral),
  ].find((message) => message !== undefined);
  const exclusive = uses.find(
    (use) => (use.volume !== undefined || isBoundLater(use)) && !isShared(use),
  )?.name;
  const onePod = uses.find(isForOnePod)?.name;
  const busy = uses.map(busyWith).find((message) => message !== undefined);
  return {
    ...(fault === undefined ? {} : { fault }),
    ...(uses.some(isBeingBound) ? { exceptWaiting: true } : {}),
    ...(busy === undefined ? {} : { busy }),
    ...(exclusive === undefined ? {} : { exclusive }),
    ...(onePod === undefined ? {} : { onePod }),
    ...(uses.some(isBoundLater) || ephemeral.length > 0 ? { boundLater: true } : {}),
    oneByOne: uses.some((use) => use.users.length === 0 && (isBoundLater(use) || !isShared(use))),
    constraints: uses.flatMap((use) => [
      ...nearVolume(use),
      ...notOn(use),
      ...(isShared(use) || use.users.length === 0
        ? []
        : onAgents(use.name, [...new Set(use.users.map(({ agent }) => agent))])),
    ]),
  };
}

const onAgents = (
  claim: string,
  values: readonly string[] | undefined,
): readonly PlacementConstraint[] =>
  values === undefined ? [] : [{ attribute: 'hostname', operator: 'In', values, claim }];

function nearVolume({ name, reachedFrom, volume }: ClaimUse): readonly PlacementConstraint[] {
  const volumeTerms = volume?.spec.nodeAffinity?.required?.nodeSelectorTerms;
  return onAgents(name, reachedFrom).map((rule) => (volumeTerms ? { ...rule, volumeTerms } : rule));
}

const notOn = ({ name, fullAgents = [] }: ClaimUse): readonly PlacementConstraint[] =>
  fullAgents.length === 0
    ? []
    : [{ attribute: 'hostname', operator: 'NotIn', values: fullAgents, claim: name }];

function busyWith(use: ClaimUse): string | undefined {
  const { name, users } = use;
  const [user] = users;
  if (user !== undefined && isForOnePod(use))
    return `PersistentVolumeClaim ${name} is ReadWriteOncePod and mounted by Pod ${user.pod}`;
  if (!isBoundLater(use)) return undefined;
  return user === undefined
    ? whyNotMade(use)
    : `PersistentVolumeClaim ${name} is waiting for the volume that is being bound for Pod ${user.pod}`;
}

/**
 * Returns a message while a volume is being provisioned for one agent. No other agent can mount
 * that volume.
 */
function whyNotMade({ name, claim, storageClass }: ClaimUse): string | undefined {
  const agent = claim?.metadata.annotations?.['volume.kubernetes.io/selected-node'];
  if (agent === undefined) return undefined;
  return (
    `PersistentVolumeClaim ${name} waits for its volume, which storage class ${storageClass?.metadata.name} is provisioning for node ${agent}; ` +
    `kubectl describe pvc ${name} shows why it is delayed. To use another node, delete the claim and create it again`
  );
}

/**
 * Returns the task group with added constraints that limit it to agents that can mount the
 * template's claims, and with the resources that its devices count as.
 */
export function withClaims(group: TaskGroup, claims: ClaimsVerdict | undefined): TaskGroup {
  if (claims === undefined) return group;
  const { devices, constraints, replaced } = claims;
  const resources = replaced
    ? Object.fromEntries(
        Object.entries(group.resources).filter(([name]) => !replaced.includes(name)),
      )
    : group.resources;
  const limited = { ...group, resources, constraints: [...group.constraints, ...constraints] };
  if (devices === undefined || group.devices !== undefined) return limited;
  return { ...limited, devices, resources: add(resources, devices) };
}

/** Like `withClaims`, but for a task that starts after another task of the job has ended. */
export const withFreedClaims = (group: TaskGroup, claims: ClaimsVerdict | undefined): TaskGroup =>
  withClaims(group, claims && { ...claims, constraints: claims.onceFreed ?? claims.constraints });

/** Combines two verdicts. A task may start only if both allow it. */
export function bothClaims(
  left: ClaimsVerdict | undefined,
  right: ClaimsVerdict | undefined,
): ClaimsVerdict | undefined {
  if (left === undefined || right === undefined) return left ?? right;
  const cause = left.fault === undefined ? right : left;
  const busy = left.busy ?? right.busy;
  return {
    ...right,
    ...left,
    ...(cause.fault === undefined ? {} : { fault: cause.fault }),
    exceptWaiting: cause.exceptWaiting === true,
    ...(busy === undefined ? {} : { busy }),
    oneByOne: left.oneByOne || right.oneByOne,
    constraints: [...left.constraints, ...right.constraints],
    onceFreed: [left, right].flatMap((verdict) => verdict.onceFreed ?? verdict.constraints),
  };
}

/** Restrictions on starting tasks that have claims. */
export interface ClaimStarts {
  /** Number of tasks that the claims allow to start now. If unset, there is no limit. */
  readonly starts?: number;
  /** True if kube-scheduler must bind the Pods together with their claims. */
  readonly boundLater?: boolean;
}

export function startsOf(claims: ClaimsVerdict | undefined): ClaimStarts {
  if (claims === undefined) return {};
  const boundLater: ClaimStarts = claims.boundLater === true ? { boundLater: true } : {};
  if (claims.fault !== undefined || claims.busy !== undefined) return { ...boundLater, starts: 0 };
  const starts = claims.oneByOne ? 1 : claims.most;
  return starts === undefined ? boundLater : { ...boundLater, starts };
}
