import { suggestedPoolIn } from '../../../../common/model/pools.ts';
import { problemsIn, WAITING_PROBLEMS } from '../../../../common/model/problems/problemOf.ts';
import type { ProblemName } from '../../../../common/model/problems/problemTable.ts';
import { pathAndAncestors } from '../../../../common/model/rolePaths.ts';
import { WAIT_MS } from '../../../../common/model/servicePatience.ts';
import { HELD_FOR_OTHERS } from '../../../../common/model/sharing.ts';
import { spanText } from '../../table.ts';
import { type Case, type Check, check } from '../check.ts';
import type { Facts, Work } from '../facts.ts';
import { tenantsOf } from '../tenants.ts';
import { downServices } from './services.ts';

/** The time after which the alert RoleStarved fires. */
const STARVED_MS = 30 * 60_000;

/** Returns a case for each condition with this problem. Its message has the figures and the remedy. */
const withProblem = (
  kind: string,
  objects: Facts['roles' | 'quotas' | 'pools'],
  problem: ProblemName,
): readonly Case[] =>
  objects.flatMap(({ metadata, status }) =>
    problemsIn(kind, status?.conditions)
      .filter(({ name }) => name === problem)
      .map(({ message }) => ({ where: `${kind} ${metadata.name}`, detail: message })),
  );

/** OverCommitted has one reason for limits and guarantees. */
const isAboutGuarantees = ({ detail = '' }: Case): boolean => detail.includes('guarantees');

const refusalOf = ({ kind, conditions }: Work) =>
  problemsIn(kind, conditions).find(({ name }) => name === 'WorkRefused');
const waitsFor =
  (problem: keyof typeof WAITING_PROBLEMS) =>
  ({ pending }: Work): boolean =>
    WAITING_PROBLEMS[problem](pending?.summary ?? '');
const lacksReclaim = waitsFor('ReclaimOff');
const meetsEssential = waitsFor('EssentialPodsKeepRoom');

const HELD_LIMIT = new RegExp(`role (\\S+) has \\S+ \\S+ ${HELD_FOR_OTHERS}`);

const labelForPool = ({ pending }: Work) => suggestedPoolIn(pending?.summary ?? '');

export const SHARING_CHECKS: readonly Check[] = [
  check({
    name: 'NotInEffect',
    severity: 'serious',
    problem: 'Roles or Quotas are refused, so their settings do not apply.',
    remedy: 'Correct each as its message says, or delete it.',
    needs: ['statuses', 'roles', 'quotas'],
    find: ({ roles, quotas }) => [
      ...withProblem('Role', roles, 'NotInEffect'),
      ...withProblem('Quota', quotas, 'NotInEffect'),
    ],
  }),
  check({
    name: 'GuaranteeTooLarge',
    severity: 'serious',
    problem: 'More is guaranteed than there is, so the guarantees cannot all be kept.',
    remedy: 'Lower `spec.guarantees` of these Quotas, or add nodes.',
    needs: ['statuses', 'quotas'],
    find: ({ quotas }) => withProblem('Quota', quotas, 'OverCommitted').filter(isAboutGuarantees),
  }),
  check({
    name: 'GuaranteeOccupied',
    severity: 'serious',
    problem:
      'Work waits within its guarantee, and the roles that hold the room do not give it back.',
    remedy:
      'Do what the message says. `mezzo what-if --reclaim Guarantee` shows what reclaim would stop.',
    needs: ['statuses', 'quotas'],
    find: ({ quotas }) => withProblem('Quota', quotas, 'GuaranteeOccupied'),
  }),
  check({
    name: 'AboveLimit',
    severity: 'warning',
    problem: 'Roles hold more than their limit.',
    remedy: 'Scale their work down, or raise the limit.',
    needs: ['statuses', 'quotas'],
    find: ({ quotas }) =>
      withProblem('Quota', quotas, 'OverCommitted').filter((each) => !isAboutGuarantees(each)),
  }),
  check({
    name: 'UnlimitedProduction',
    severity: 'warning',
    problem: 'Production work holds more than its share while other roles wait.',
    remedy:
      'Move work to the tier preemptible, or limit the tier. Pods of a namespace that is not admitted count as production.',
    needs: ['statuses', 'roles'],
    find: ({ roles }) => withProblem('Role', roles, 'UnlimitedProduction'),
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
      ...withProblem('Pool', pools, 'PoolWithoutNodes'),
      ...withProblem('Quota', quotas, 'PoolWithoutNodes'),
      ...work
        .filter(waitsFor('PoolWithoutNodes'))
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
