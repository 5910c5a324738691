import { namesMissingPool, suggestedPoolIn } from '../../../../common/model/pools.ts';
import type { Reason } from '../../../../common/model/reason.ts';
import { pathAndAncestors } from '../../../../common/model/rolePaths.ts';
import { WAIT_MS } from '../../../../common/model/servicePatience.ts';
import {
  ARE_ESSENTIAL,
  GUARANTEE_OCCUPIED,
  HELD_FOR_OTHERS,
  NOT_TAKEN_BACK,
  UNLIMITED_PRODUCTION,
} from '../../../../common/model/sharing.ts';
import type { Condition } from '../../objects.ts';
import { spanText } from '../../table.ts';
import { type Case, type Check, check } from '../check.ts';
import type { Facts, Work } from '../facts.ts';
import { tenantsOf } from '../tenants.ts';
import { downServices } from './services.ts';

/** The time after which the alert RoleStarved fires. */
const STARVED_MS = 30 * 60_000;

/** The reasons of work that waits until a person corrects something. */
const REFUSALS: ReadonlySet<string> = new Set<Reason>([
  'RoleNotFound',
  'NamespaceNotAllowed',
  'TierNotAllowed',
  'InvalidSetting',
  'InvalidQuantity',
  'InvalidImage',
  'InvalidProcesses',
  'InvalidSchedule',
  'InvalidParameter',
  'InvalidParent',
  'ParentNotFound',
  'PerAgentConflict',
  'QueueNotFound',
  'RevocableHasRequests',
  'RevocableHasDevices',
  'GangTooLarge',
  'QuotaExceeded',
  'PodForbidden',
  'PodInvalid',
]);

/** Returns a case for each matching condition. Its message has the figures and the remedy. */
const withCondition = (
  kind: string,
  objects: Facts['roles' | 'quotas' | 'pools'],
  matches: (condition: Condition) => boolean,
): readonly Case[] =>
  objects.flatMap(({ metadata, status }) =>
    (status?.conditions ?? [])
      .filter(matches)
      .map(({ message }) => ({ where: `${kind} ${metadata.name}`, detail: message })),
  );

const isUnready = ({ type, status }: Condition): boolean => type === 'Ready' && status === 'False';
const isOverCommitted = ({ type, status }: Condition): boolean =>
  type === 'OverCommitted' && status === 'True';
/** OverCommitted has one reason for limits and guarantees. */
const isAboutGuarantees = ({ message }: Condition): boolean => message.includes('guarantees');

const refusalOf = ({ conditions }: Work) =>
  conditions.find((condition) => isUnready(condition) && REFUSALS.has(condition.reason));
const lacksReclaim = ({ pending }: Work): boolean =>
  pending?.summary.includes(NOT_TAKEN_BACK) === true;
const meetsEssential = ({ pending }: Work): boolean =>
  pending?.summary.includes(ARE_ESSENTIAL) === true;

const HELD_LIMIT = new RegExp(`role (\\S+) has \\S+ \\S+ ${HELD_FOR_OTHERS}`);

const labelForPool = ({ pending }: Work) => suggestedPoolIn(pending?.summary ?? '');
/** Such a Quota is in effect, except in the pools that its message names. */
const namesNoPool = ({ type, reason }: Condition): boolean =>
  type === 'Ready' && (reason === 'PoolNotFound' || reason === 'PoolEmpty');

export const SHARING_CHECKS: readonly Check[] = [
  check({
    name: 'NotInEffect',
    severity: 'serious',
    problem: 'Roles or Quotas are refused, so their settings do not apply.',
    remedy: 'Correct each as its message says, or delete it.',
    needs: ['statuses', 'roles', 'quotas'],
    find: ({ roles, quotas }) => [
      ...withCondition('Role', roles, isUnready),
      ...withCondition(
        'Quota',
        quotas,
        (condition) => isUnready(condition) && !namesNoPool(condition),
      ),
    ],
  }),
  check({
    name: 'GuaranteeTooLarge',
    severity: 'serious',
    problem: 'More is guaranteed than there is, so the guarantees cannot all be kept.',
    remedy: 'Lower `spec.guarantees` of these Quotas, or add nodes.',
    needs: ['statuses', 'quotas'],
    find: ({ quotas }) =>
      withCondition(
        'Quota',
        quotas,
        (condition) => isOverCommitted(condition) && isAboutGuarantees(condition),
      ),
  }),
  check({
    name: 'GuaranteeOccupied',
    severity: 'serious',
    problem:
      'Work waits within its guarantee, and the roles that hold the room do not give it back.',
    remedy:
      'Do what the message says. `mezzo what-if --reclaim Guarantee` shows what reclaim would stop.',
    needs: ['statuses', 'quotas'],
    find: ({ quotas }) =>
      withCondition(
        'Quota',
        quotas,
        ({ type, reason }) => type === GUARANTEE_OCCUPIED && reason !== 'Lent',
      ),
  }),
  check({
    name: 'AboveLimit',
    severity: 'warning',
    problem: 'Roles hold more than their limit.',
    remedy: 'Scale their work down, or raise the limit.',
    needs: ['statuses', 'quotas'],
    find: ({ quotas }) =>
      withCondition(
        'Quota',
        quotas,
        (condition) => isOverCommitted(condition) && !isAboutGuarantees(condition),
      ),
  }),
  check({
    name: 'UnlimitedProduction',
    severity: 'warning',
    problem: 'Production work holds more than its share while other roles wait.',
    remedy:
      'Move work to the tier preemptible, or limit the tier. Pods of a namespace that is not admitted count as production.',
    needs: ['statuses', 'roles'],
    find: ({ roles }) => withCondition('Role', roles, ({ type }) => type === UNLIMITED_PRODUCTION),
  }),
  check({
    name: 'WorkRefused',
    severity: 'warning',
    problem: 'Work cannot start with its settings, however long it waits.',
    remedy: 'Correct the work, its Role or its Quota, as the message says.',
    needs: ['statuses', 'work'],
    find: ({ work }) =>
      work.flatMap((entry) => {
        const refusal = refusalOf(entry);
        return refusal === undefined ? [] : { where: entry.title, detail: refusal.message };
      }),
  }),
  check({
    name: 'ReclaimOff',
    severity: 'warning',
    problem: 'Work waits below its share, because reclaim is off.',
    remedy:
      'Change the setting that the message names. `mezzo what-if --reclaim FairShare` shows what that would stop.',
    needs: ['statuses', 'work'],
    find: ({ work }) =>
      work
        .filter(lacksReclaim)
        .map(({ title, pending }) => ({ where: title, detail: pending?.summary })),
  }),
  check({
    name: 'EssentialPodsKeepRoom',
    severity: 'warning',
    problem: 'Work does not get its share or room back, because essential Pods hold it.',
    remedy:
      "Label their namespace `mezzo.dev/tier=preemptible`, which can take its services to 0, or add nodes. The label does not give up a PodDisruptionBudget's last disruption: relax such a budget.",
    needs: ['statuses', 'work'],
    find: ({ work }) =>
      work
        .filter(meetsEssential)
        .map(({ title, pending }) => ({ where: title, detail: pending?.summary })),
  }),
  check({
    name: 'PoolWouldHelp',
    severity: 'warning',
    problem: 'Work waits for a kind of node of which other roles hold more than their share.',
    remedy: 'Create a Pool with this `spec.byLabel`, so that each kind is shared on its own.',
    needs: ['statuses', 'work'],
    find: ({ work }) =>
      work.flatMap((entry) => {
        const label = labelForPool(entry);
        return label === undefined ? [] : { where: entry.title, detail: `byLabel: ${label}` };
      }),
  }),
  check({
    name: 'PoolWithoutNodes',
    severity: 'warning',
    problem: 'Pools lack their nodes, or Quotas and waiting work name such pools.',
    remedy:
      'Correct the name or the label, as the message says. A pool that is scaled to zero needs nothing.',
    needs: ['statuses', 'pools', 'quotas', 'work'],
    find: ({ pools, quotas, work }) => [
      ...withCondition(
        'Pool',
        pools,
        (condition) => isUnready(condition) || condition.reason === 'NoNodesYet',
      ),
      ...withCondition('Quota', quotas, namesNoPool),
      ...work
        .filter(({ pending }) => namesMissingPool(pending?.summary ?? ''))
        .map(({ title, pending }) => ({ where: title, detail: pending?.summary })),
    ],
  }),
  check({
    name: 'QuotaWithoutNode',
    severity: 'warning',
    problem: 'Pods that have no node count in a limit for which other work waits.',
    remedy: 'Correct or delete their owner, add a node that suits them, or raise the limit.',
    needs: ['statuses', 'work', 'pods'],
    find({ work, pods, nowMs }) {
      const limited = new Set(work.map(({ pending }) => pending?.summary.match(HELD_LIMIT)?.[1]));
      const unplaced = new Set(pods.flatMap(({ title, isUnplaced }) => (isUnplaced ? title : [])));
      return work
        .filter(({ title }) => unplaced.has(title))
        .filter(({ roles }) => roles.flatMap(pathAndAncestors).some((role) => limited.has(role)))
        .flatMap(({ title, pending }) =>
          pending?.since && nowMs - Date.parse(pending.since) >= WAIT_MS
            ? { where: title, detail: pending.summary }
            : [],
        );
    },
  }),
  check({
    name: 'WorkStarves',
    severity: 'warning',
    problem: 'Work has waited for half an hour, and either is production or has nothing running.',
    remedy: 'Remove the cause that the message names, give the role a guarantee, or add nodes.',
    needs: ['statuses', 'work', 'pods', 'namespaces'],
    find(facts) {
      const { work, pods, nowMs } = facts;
      const down = new Set(downServices(facts).map(({ where }) => where));
      const running = new Set(pods.flatMap(({ title, node }) => (node === undefined ? [] : title)));
      return work
        .filter(
          (entry) =>
            refusalOf(entry) === undefined &&
            !down.has(entry.title) &&
            !lacksReclaim(entry) &&
            !meetsEssential(entry) &&
            labelForPool(entry) === undefined,
        )
        .filter(
          ({ title, tier }) =>
            tier === 'production' || (tier !== 'revocable' && !running.has(title)),
        )
        .flatMap(({ title, pending }) => {
          const waitMs = pending?.since === undefined ? 0 : nowMs - Date.parse(pending.since);
          return waitMs < STARVED_MS
            ? []
            : { where: title, detail: `for ${spanText(waitMs / 1000)}: ${pending?.summary}` };
        });
    },
  }),
  check({
    name: 'UnusedRole',
    severity: 'warning',
    problem:
      'No namespace, job or framework uses these roles. A guarantee of such a role can keep room empty.',
    remedy: 'Give the role to a namespace, or delete the Role and its Quota.',
    needs: ['statuses', 'roles', 'namespaces', 'work'],
    find(facts) {
      const named = [
        ...tenantsOf(facts).flatMap(({ given }) => given),
        ...facts.work.flatMap(({ roles }) => roles),
        ...facts.roles.flatMap(({ spec, status }) =>
          status?.tasks || spec.namespaces?.includes('stage-*') ? spec.path : [],
        ),
      ];
      const used = new Set(['*', ...named].flatMap(pathAndAncestors));
      return facts.roles.flatMap(({ spec }) => (used.has(spec.path) ? [] : { where: spec.path }));
    },
  }),
];
