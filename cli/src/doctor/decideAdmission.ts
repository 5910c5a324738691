import { groupBy } from '../../../common/model/groupBy.ts';
import { NAMESPACE_ADMIT } from '../../../common/model/guest.ts';
import type { AdmissionPreview, PreviewedPod } from '../../../common/schema/http/whatIf.ts';
import { type Case, type Check, countPods } from './check.ts';
import {
  bySeverity,
  CHECKS,
  findingsOf,
  isSerious,
  type Report,
  runChecks,
} from './decideReport.ts';
import type { Metadata, PodFact, Snapshot } from './facts.ts';
import { PROTECT_DATABASES, protectionOf } from './podFact.ts';
import { isAdmitted } from './tenants.ts';

/** A Pod as the operator would treat it. */
type AdmittedPod = PodFact & Omit<PreviewedPod, 'namespace'>;

export interface Admission extends Report, Omit<AdmissionPreview, 'pods'> {
  /** The first of `namespaces`. */
  readonly namespace: string;
  readonly namespaces: readonly string[];
  /** True if all of them have the label already. */
  readonly isAdmitted: boolean;
  /** The Pods of other controllers, by owner and role. */
  readonly owners: readonly {
    readonly owner: string;
    readonly role: string;
    readonly running: number;
    readonly waiting: number;
    readonly evictable: readonly string[];
    /** The evictable Pods that are not spare. */
    readonly essential: readonly string[];
  }[];
}

interface AdmissionCheck extends Omit<Check, 'needs' | 'find'> {
  readonly concerns: (pod: AdmittedPod) => boolean;
  /** Describes the concerned Pods of one owner. */
  readonly describe: (pods: readonly [AdmittedPod, ...AdmittedPod[]]) => Case;
}

export const ADMISSION_CHECKS: readonly AdmissionCheck[] = [
  {
    name: 'EvictableDatabase',
    severity: 'serious',
    problem: 'With the label, Pods that look like databases can be evicted for other workloads.',
    remedy: PROTECT_DATABASES,
    concerns: ({ isPreemptible, stateSign, namesLowerTier }) =>
      isPreemptible && stateSign !== undefined && !namesLowerTier,
    describe: protectionOf,
  },
  {
    name: 'SettingsRefused',
    severity: 'serious',
    problem:
      'With the label, the settings of these Pods are refused. Running Pods go on, but new ones stay gated.',
    remedy: 'Correct the template, the namespace or the Role, as the message says.',
    concerns: ({ refusal }) => refusal !== undefined,
    describe: ([{ title, refusal }]) => ({ where: title, detail: refusal }),
  },
  {
    name: 'NotReplaced',
    severity: 'warning',
    problem:
      'Pods without a controller set a tier below production. Nothing replaces them after an eviction.',
    remedy:
      'Label them `mezzo.dev/tier=production`. A Pod that Mezzo has admitted keeps its tier until you create it again.',
    concerns: ({ isPreemptible, hasController }) => isPreemptible && !hasController,
    describe: (pods) => ({
      where: pods[0].title,
      detail: countPods(pods),
      command: `kubectl label pods -n ${pods[0].namespace} --overwrite ${pods.map(({ name }) => name).join(' ')} mezzo.dev/tier=production`,
    }),
  },
  {
    name: 'EvictionBlocked',
    severity: 'warning',
    problem:
      'PodDisruptionBudgets or Jobs stand in the way of evictions, so other roles may not get their share back.',
    remedy: 'Do what the message says, unless these Pods are meant to stay.',
    concerns: ({ obstacle }) => obstacle !== undefined,
    describe: ([{ title, obstacle }]) => ({ where: title, detail: obstacle }),
  },
];

/** The ordinary checks that also run, as if these were the only namespaces and had the label. */
export const PRECONDITIONS: readonly string[] = [
  'GateMissing',
  'UnknownRole',
  'MisspeltSetting',
  'OutOfReach',
  'NoScaleUp',
  'AutoscalerUnknown',
  'OtherScheduler',
  'NamespaceWithoutRole',
];

/** Joins the operator's prediction with the Pods of the namespaces in the snapshot. */
export function decideAdmission(
  { facts, unread }: Snapshot,
  asked: readonly Metadata[],
  { pods: previewed, ...stops }: AdmissionPreview,
): Admission {
  const first = asked[0]?.name ?? '';
  const namespaces = asked.map((metadata) => ({
    ...metadata,
    labels: { ...metadata.labels, [NAMESPACE_ADMIT]: 'true' },
  }));
  const checks = Object.values(CHECKS)
    .flat()
    .filter(({ name }) => PRECONDITIONS.includes(name));
  const before = runChecks(checks, { facts: { ...facts, namespaces }, unread });
  const byName = new Map(facts.pods?.map((pod) => [`${pod.namespace}/${pod.name}`, pod]));
  const pods = previewed
    .flatMap(({ namespace = first, ...pod }) => {
      const fact = byName.get(`${namespace}/${pod.name}`);
      return fact === undefined ? [] : { ...fact, ...pod };
    })
    .sort((left, right) =>
      `${left.title} ${left.name}` < `${right.title} ${right.name}` ? -1 : 1,
    );
  const own = ADMISSION_CHECKS.flatMap((entry) =>
    findingsOf(
      entry,
      Array.from(
        groupBy(pods.filter(entry.concerns), ({ title }) => title).values(),
        entry.describe,
      ),
    ),
  );
  return {
    ok: before.ok && !own.some(isSerious),
    namespace: first,
    namespaces: asked.map(({ name }) => name),
    isAdmitted: asked.every(isAdmitted),
    owners: Array.from(
      groupBy(pods, ({ title, role }) => `${title} ${role}`).values(),
      (group) => ({
        owner: group[0].title,
        role: group[0].role,
        running: group.filter(({ node }) => node !== undefined).length,
        waiting: group.filter(({ node }) => node === undefined).length,
        evictable: group.flatMap(({ name, isPreemptible }) => (isPreemptible ? name : [])),
        essential: group.flatMap(({ name, isEssential }) => (isEssential ? name : [])),
      }),
    ),
    ...stops,
    findings: bySeverity([...before.findings, ...own]),
    unchecked: before.unchecked,
  };
}
