import { findCause } from '../../../../common/model/causes/storedWaitCause.ts';
import { problemsIn, WAITING_PROBLEMS } from '../../../../common/model/problems/problemOf.ts';
import type { ProblemName } from '../../../../common/model/problems/problemTable.ts';
import { pathAndAncestors } from '../../../../common/model/rolePaths.ts';
import { WAIT_MS } from '../../../../common/model/servicePatience.ts';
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
    pending?.causes?.some(WAITING_PROBLEMS[problem]) === true;
const lacksReclaim = waitsFor('ReclaimOff');
const meetsEssential = waitsFor('EssentialPodsKeepRoom');
/** An autoscaler may add a larger node for other work, but it is never asked to for revocable work. */
const neverFits = (entry: Work): boolean =>
  waitsFor('NeverFits')(entry) ||
  (entry.tier === 'revocable' &&
    findCause(entry.pending?.causes, 'LargerThanNodes', 'LargerThanOwnNode') !== undefined);

/** Returns a case for each workload that passes the test, with the reason why it waits. */
const waiting = (work: Facts['work'], test: (entry: Work) => boolean): readonly Case[] =>
  work.filter(test).map(({ title, pending }) => ({ where: title, detail: pending?.summary }));

const labelForPool = ({ pending }: Work) => findCause(pending?.causes, 'PoolWouldHelp')?.detail;

export const SHARING_CHECKS: readonly Check[] = [
  check({
    name: 'NotInEffect',
    severity: 'serious',
    problem: 'Roles or Quotas do not apply as written, or a Quota lacks its Role.',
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
    problem: 'The guarantees exceed the available capacity, so Mezzo cannot keep all of them.',
    remedy: 'Lower `spec.guarantees` of these Quotas, or add nodes.',
    needs: ['statuses', 'quotas'],
    find: ({ quotas }) => withProblem('Quota', quotas, 'OverCommitted').filter(isAboutGuarantees),
  }),
  check({
    name: 'GuaranteeOccupied',
    severity: 'serious',
    problem:
      "Workloads wait although they are within their role's guarantee, and the roles that hold the capacity do not give it back.",
    remedy:
      'Do what the message says. `mezzo what-if --reclaim Guarantee` shows what reclaim would evict.',
    needs: ['statuses', 'quotas'],
    find: ({ quotas }) => withProblem('Quota', quotas, 'GuaranteeOccupied'),
  }),
  check({
    name: 'AboveLimit',
    severity: 'warning',
    problem: 'Roles hold more than their limit.',
    remedy: 'Scale their workloads down, or raise the limit.',
    needs: ['statuses', 'quotas'],
    find: ({ quotas }) =>
      withProblem('Quota', quotas, 'OverCommitted').filter((each) => !isAboutGuarantees(each)),
  }),
  check({
    name: 'UnlimitedProduction',
    severity: 'warning',
    problem:
      "The production workloads of a role hold more than the role's share while other roles wait.",
    remedy:
      'Change workloads to the tier preemptible, or limit the production tier. Pods of a namespace that is counted but not managed count as production.',
    needs: ['statuses', 'roles'],
    find: ({ roles }) => withProblem('Role', roles, 'UnlimitedProduction'),
  }),
  check({
    name: 'WorkRefused',
    severity: 'warning',
    problem: 'Workloads can never start with their present settings, however long they wait.',
    remedy: 'Correct the workload, its Role or its Quota, as the message says.',
    needs: ['statuses', 'work'],
    find: ({ work }) =>
      work.flatMap((entry) => {
        const refusal = refusalOf(entry);
        return refusal === undefined ? [] : { where: entry.title, detail: refusal.message };
      }),
  }),
  check({
    name: 'NeverFits',
    severity: 'warning',
    problem:
      'Workloads wait in vain: a revocable Pod needs more than any node can ever offer, or a Pod exceeds the whole limit of its tier.',
    remedy: 'Request less, or change the setting that the message names.',
    needs: ['statuses', 'work'],
    find: ({ work }) => waiting(work, neverFits),
  }),
  check({
    name: 'ReclaimOff',
    severity: 'warning',
    problem: 'Workloads wait although their role is below its fair share, because reclaim is off.',
    remedy:
      'Change the setting that the message names. `mezzo what-if --reclaim FairShare` shows what that would evict.',
    needs: ['statuses', 'work'],
    find: ({ work }) => waiting(work, lacksReclaim),
  }),
  check({
    name: 'EssentialPodsKeepRoom',
    severity: 'warning',
    problem:
      'Workloads do not get their fair share or capacity back, because essential Pods hold it.',
    remedy:
      'Add nodes, or label the namespace of those Pods `mezzo.dev/tier=preemptible`, which can take its services to 0. The label does not affect a PodDisruptionBudget: reclaim for a fair share never uses the last disruption that a budget allows, so relax such a budget too.',
    needs: ['statuses', 'work'],
    find: ({ work }) => waiting(work, meetsEssential),
  }),
  check({
    name: 'PoolWouldHelp',
    severity: 'warning',
    problem: 'Workloads wait for a kind of node of which other roles hold more than their share.',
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
    problem: 'Pools have no nodes, or Quotas and pending workloads refer to such pools.',
    remedy:
      'Correct the name or the label, as the message says. A pool that is scaled to zero needs nothing.',
    needs: ['statuses', 'pools', 'quotas', 'work'],
    find: ({ pools, quotas, work }) => [
      ...withProblem('Pool', pools, 'PoolWithoutNodes'),
      ...withProblem('Quota', quotas, 'PoolWithoutNodes'),
      ...waiting(work, waitsFor('PoolWithoutNodes')),
    ],
  }),
  check({
    name: 'QuotaWithoutNode',
    severity: 'warning',
    problem:
      'Pods that have no node count against a limit, and other workloads wait because of that limit.',
    remedy: 'Correct or delete their owner, add a node that suits them, or raise the limit.',
    needs: ['statuses', 'work', 'pods'],
    find({ work, pods, nowMs }) {
      const limited = new Set(
        work.map(({ pending }) => findCause(pending?.causes, 'HeldForOthers')?.role),
      );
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
    problem:
      'Workloads have waited for half an hour, and either have the tier production or have no running Pod.',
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
            !neverFits(entry) &&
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
    name: 'TaskSizeUnset',
    severity: 'warning',
    problem:
      'Frameworks have not said what they need. On a full cluster, they wait for their fair share until capacity comes free.',
    remedy: 'Set `spec.taskSize` of the Framework, or let the program send the call REQUEST.',
    needs: ['statuses', 'work'],
    find: ({ work }) =>
      work.flatMap(({ title, conditions, hasEnded }) =>
        conditions
          .filter(({ reason }) => reason === 'TaskSizeUnset' && !hasEnded)
          .map(({ message }) => ({ where: title, detail: message })),
      ),
  }),
  check({
    name: 'UnusedRole',
    severity: 'warning',
    problem:
      'No namespace, job or framework uses these roles. A guarantee of such a role can keep capacity idle.',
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
