import { LABEL } from '../../common/model/labels.ts';
import type { KubeObject, ResourceRef } from '../../common/ports/kubeApi.ts';
import type { Gap, PreviewedPod, PreviewRequest } from '../../common/schema/changePreview.ts';
import { controllerOf } from '../../common/schema/guestOwner.ts';
import {
  BATCH_JOBS,
  DEPLOYMENTS,
  POD_AUTOSCALERS,
  PODS,
  RESOURCE_QUOTAS,
  STATEFUL_SETS,
} from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import {
  FRAMEWORKS,
  type FrameworkObject,
  MAINTENANCE_WINDOWS,
  type MaintenanceWindowObject,
} from '../../common/schema/mezzoKinds.ts';
import { programVersion } from '../../common/system/programVersion.ts';
import { valueAt } from '../fakeApi/json.ts';
import { isActive, isHelper } from './newPods.ts';
import { workloadOf } from './podLog.ts';
import type { Origin } from './runCopy.ts';

const ALWAYS = [
  'Pods that end or arrive, runs of CronJobs, and node autoscalers',
  "what the operator keeps only in memory, and kube-scheduler's topology spread",
];
const SIMULATED_OWNER =
  /^(Deployment|ReplicaSet|StatefulSet|Job|DaemonSet|Node|Pod|ServiceJob|AdhocJob|Framework)\//;
const MAX_NAMES = 5;

interface Facts extends Origin, Pick<PreviewRequest, 'change' | 'operator'> {
  /** The Pods that start because of the change. */
  readonly starts: readonly PreviewedPod[];
  readonly errors: readonly string[];
}

/** Lists what the copy leaves out. A row applies if it names something, and says whether that could evict a Pod. */
export function gapsOf({
  snapshot,
  nowMs,
  change,
  operator,
  starts,
  errors,
}: Facts): readonly Gap[] {
  const all = <T extends KubeObject>(ref: ResourceRef) => (snapshot.get(ref) ?? []) as readonly T[];
  const names = (objects: readonly KubeObject[]) =>
    objects.map(({ kind, metadata }) =>
      [kind, metadata.namespace ?? [], metadata.name].flat().join('/'),
    );
  const pods = all<Pod>(PODS).filter((pod) => isActive(pod) && !isHelper(pod));
  const [present, started] = [
    new Set(pods.map(workloadOf)),
    new Set(starts.map(({ workload }) => workload)),
  ];
  const anyStarts = (workloads: readonly string[]) =>
    workloads.some((workload) => started.has(workload));
  const frameworks = all<FrameworkObject>(FRAMEWORKS).filter(({ status }) => !status?.completed);
  const parts = [...all(BATCH_JOBS), ...all(STATEFUL_SETS)].filter(
    (owner) => (controllerOf(owner)?.kind ?? 'CronJob') !== 'CronJob',
  );
  const foreign = [
    ...[...present].filter((workload) => !SIMULATED_OWNER.test(workload)),
    ...names(parts),
  ];
  const unfinished = names(
    [...all(DEPLOYMENTS), ...all(STATEFUL_SETS)].filter(
      (owner) =>
        Number(valueAt(owner, ['status', 'updatedReplicas'])) <
        Number(valueAt(owner, ['spec', 'replicas'])),
    ),
  );
  const revocable = pods.filter(
    ({ metadata }) =>
      (metadata.labels?.[LABEL.tier] ?? metadata.annotations?.[LABEL.tier]) === 'revocable',
  );
  const claiming = pods.filter(({ spec }) => spec.resourceClaims?.length);
  const later = (windows: readonly KubeObject[]) =>
    names(
      windows.filter(
        (window) => Date.parse((window as MaintenanceWindowObject).spec?.start) > nowMs,
      ),
    );
  const rows: readonly (readonly [what: string, of: readonly string[], mayEvict: boolean])[] = [
    ['other objects of the manifest', change.others ?? [], true],
    ['errors of the operator on the copy', errors, true],
    [
      `the installed operator, since this command has version ${programVersion()}`,
      [operator.version ?? []].flat().filter((version) => version !== programVersion()),
      true,
    ],
    [
      'what webhooks and LimitRanges add to jobs that have no Pod yet',
      [...started].filter((workload) => !present.has(workload)),
      true,
    ],
    [
      'the new tasks of frameworks',
      names(frameworks),
      frameworks.some(({ spec }) => spec.tier !== undefined),
    ],
    [
      'other controllers, which are assumed to replace each stopped Pod and to create no others',
      foreign,
      anyStarts(foreign),
    ],
    ['the further steps of rollouts', unfinished, anyStarts(unfinished)],
    [
      'the idle CPU on which revocable Pods run',
      revocable.map(workloadOf),
      starts.some(({ node }) => revocable.some(({ spec }) => spec.nodeName === node)),
    ],
    [
      'the allocation of claimed devices',
      claiming.map(workloadOf),
      claiming.some(({ spec }) => !spec.nodeName),
    ],
    ['ResourceQuotas, which may refuse new Pods', names(all(RESOURCE_QUOTAS)), false],
    ['HorizontalPodAutoscalers', names(all(POD_AUTOSCALERS)), false],
    [
      'the time until a window opens; a new or changed window opens now',
      later([...change.objects, ...all(MAINTENANCE_WINDOWS)]),
      false,
    ],
    [
      "the API server's checks, because you may not make a dry run of",
      change.isAsWritten ? names(change.objects) : [],
      false,
    ],
  ];
  const gaps = rows.flatMap(([what, of, mayEvict]) => {
    const distinct = [...new Set(of)];
    const more = distinct.length > MAX_NAMES ? ` and ${distinct.length - MAX_NAMES} more` : '';
    return of.length === 0
      ? []
      : { what: `${what}: ${distinct.slice(0, MAX_NAMES).join(', ')}${more}`, mayEvict };
  });
  return [...gaps, ...ALWAYS.map((what) => ({ what, mayEvict: false }))];
}
