import { groupBy } from '../../../../common/model/groupBy.ts';
import { selects } from '../../../../common/model/labelSelector.ts';
import { START_MS, WAIT_MS } from '../../../../common/model/servicePatience.ts';
import { type Case, type Check, check } from '../check.ts';
import type { Basics, Facts, PodFact, Replica, Work } from '../facts.ts';
import { isAdmitted } from '../tenants.ts';

const NEEDS = ['statuses', 'namespaces', 'pods', 'work'] as const;
type ServiceFacts = Basics & Pick<Facts, (typeof NEEDS)[number]>;

interface Service {
  readonly title: string;
  readonly pods: readonly (PodFact & Replica)[];
  /** Its ServiceJob, or its PodSets. */
  readonly work: readonly Work[];
}

/** Returns the ServiceJobs, and the services of admitted namespaces. */
function servicesOf({ namespaces, pods, work }: ServiceFacts): readonly Service[] {
  const admitted = new Set(namespaces.filter(isAdmitted).map(({ name }) => name));
  const replicas = pods.flatMap((pod) =>
    pod.replica && (pod.isTask || admitted.has(pod.namespace)) ? { ...pod, ...pod.replica } : [],
  );
  const podsOf = groupBy(replicas, ({ service }) => service);
  const workOf = groupBy(work, ({ title }) => title);
  const jobs = work.flatMap(({ kind, title }) => (kind === 'ServiceJob' ? title : []));
  return Array.from(new Set([...podsOf.keys(), ...jobs]), (title) => ({
    title,
    pods: podsOf.get(title) ?? [],
    work: workOf.get(title) ?? [],
  }));
}

/** Returns why a service lacks ready Pods. Returns undefined if it lacks none, or one of `watched` may be starting. */
function whyShort({ pods, work }: Service, nowMs: number, watched = pods): string | undefined {
  const isChanging = watched.some(
    ({ node, isReady, sinceMs }) => nowMs - sinceMs < (node && !isReady ? START_MS : WAIT_MS),
  );
  // Revocable work is meant to wait whenever nothing is lent.
  if (isChanging || work.some(({ tier }) => tier === 'revocable')) return undefined;
  const failing = pods.find(({ node, isReady }) => node && !isReady);
  if (failing !== undefined) return `Pod ${failing.name} is not ready${causeOf(failing)}`;
  const waiting = work.filter(({ pending }) => isOverdue(pending?.since, nowMs));
  if (waiting.length > 0)
    return [...new Set(waiting.map(({ pending }) => pending?.summary))].join('; ');
  const unbound = pods.find(({ node }) => node === undefined);
  return unbound && `Pod ${unbound.name} has no node${causeOf(unbound)}`;
}

const causeOf = ({ cause }: Replica): string => (cause === undefined ? '' : `: ${cause}`);
const isOverdue = (since: string | undefined, nowMs: number): boolean =>
  since !== undefined && nowMs - Date.parse(since) >= WAIT_MS;
const isUp = ({ pods }: Service): boolean => pods.some(({ isReady }) => isReady);
const revisionOf = ({ labels }: Replica) =>
  labels['pod-template-hash'] ?? labels['controller-revision-hash'];

function whyStuck(service: Service, nowMs: number): string | undefined {
  const { pods, work } = service;
  const [job] = work;
  if (job?.kind === 'ServiceJob')
    return isOverdue(job.updateStartedAt, nowMs) &&
      pods.every(({ sinceMs }) => nowMs - sinceMs >= WAIT_MS)
      ? job.conditions.find(({ reason }) => reason === 'UpdateHeld')?.message
      : undefined;
  const isRollingOut = [...groupBy(pods, ({ title }) => title).values()].some(
    (ofOwner) => new Set(ofOwner.map(revisionOf)).size > 1,
  );
  // While only one revision serves, a further Pod of that revision is no progress.
  const serving = new Set(pods.filter(({ isReady }) => isReady).map(revisionOf));
  const watched = pods.filter((pod) => serving.size > 1 || !serving.has(revisionOf(pod)));
  return isRollingOut ? whyShort(service, nowMs, watched) : undefined;
}

/** Returns the operator's reason if it has found no room for any Pod of a service. */
function whyNoRoom({ pods, work }: Service): string | undefined {
  if (pods.some(({ node }) => node)) return undefined;
  return work.find(({ tier, pending }) => tier !== 'revocable' && pending?.heldBack)?.pending
    ?.summary;
}

const caseOf = (where: string, detail: string | undefined): readonly Case[] =>
  detail === undefined ? [] : [{ where, detail }];

export const downServices = (facts: ServiceFacts): readonly Case[] =>
  servicesOf(facts)
    .filter((service) => !isUp(service))
    .flatMap((service) =>
      caseOf(service.title, whyShort(service, facts.nowMs) ?? whyNoRoom(service)),
    );

export const SERVICE_CHECKS: readonly Check[] = [
  check({
    name: 'ServiceDown',
    severity: 'warning',
    problem:
      'Services have no ready Pod. Mezzo finds no capacity for their Pods, or the Pods have spent two minutes without a node, or ten minutes on a node.',
    remedy:
      'Remove the cause that the message gives. If capacity is missing, stop other workloads of the role, give the role a guarantee, or add nodes.',
    needs: NEEDS,
    find: downServices,
  }),
  check({
    name: 'ServiceWithoutPods',
    severity: 'warning',
    problem: 'Deployments or StatefulSets want replicas, but have no Pod at all.',
    remedy:
      'Remove what refuses their Pods: often a ResourceQuota, which counts gated Pods too, or an admission policy.',
    needs: ['namespaces', 'emptyOwners'],
    find({ namespaces, emptyOwners, nowMs }) {
      const admitted = new Set(namespaces.filter(isAdmitted).map(({ name }) => name));
      return emptyOwners
        .filter(({ namespace }) => admitted.has(namespace))
        .filter(({ refusal, sinceMs }) => refusal !== undefined || nowMs - sinceMs >= WAIT_MS)
        .map(({ title, namespace, refusal }) => ({
          where: title,
          detail: refusal,
          command: `kubectl get events -n ${namespace} --field-selector reason=FailedCreate`,
        }));
    },
  }),
  check({
    name: 'RolloutStuck',
    severity: 'warning',
    problem: 'Rollouts make no progress, so Pods of the old version still serve.',
    remedy:
      "If a new Pod is pending, free capacity for it: stop other workloads of the role, raise the role's limit by one Pod, or add nodes. If the new Pod is not ready, correct the template or roll back.",
    needs: NEEDS,
    find: (facts) =>
      servicesOf(facts)
        .filter(isUp)
        .flatMap((service) => caseOf(service.title, whyStuck(service, facts.nowMs))),
  }),
  check({
    name: 'BudgetSpent',
    severity: 'warning',
    problem:
      'PodDisruptionBudgets allow no eviction while replicas are missing, so the nodes of their Pods cannot be drained.',
    remedy:
      'Remove the cause that the message names, or relax the budget. With `maxUnavailable`, scaling down to the replicas that run helps too.',
    needs: [...NEEDS, 'budgets'],
    find(facts) {
      const servicesIn = groupBy(
        servicesOf(facts).filter(isUp),
        ({ pods }) => pods[0]?.namespace ?? '',
      );
      return facts.budgets.flatMap(({ metadata: { namespace = '', name }, spec, status }) => {
        if (status?.disruptionsAllowed !== 0) return [];
        const cause = servicesIn
          .get(namespace)
          ?.filter(({ pods }) => pods.some(({ labels }) => selects(spec?.selector, labels)))
          .map((service) => whyShort(service, facts.nowMs))
          .find(Boolean);
        const counts = `${status.currentHealthy} ready, ${status.desiredHealthy} required`;
        return caseOf(`PodDisruptionBudget ${namespace}/${name}`, cause && `${counts}; ${cause}`);
      });
    },
  }),
];
