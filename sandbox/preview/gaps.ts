import { LABEL } from '../../common/model/labels.ts';
import type { KubeObject, ResourceRef } from '../../common/ports/kubeApi.ts';
import type { Gap, PreviewedPod, PreviewRequest } from '../../common/schema/changePreview.ts';
import { controllerOf, workloadOf } from '../../common/schema/guestOwner.ts';
import * as kube from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import * as mezzo from '../../common/schema/mezzoKinds.ts';
import { programVersion } from '../../common/system/programVersion.ts';
import { valueAt } from '../fakeApi/json.ts';
import { isActive, isHelper } from './newPods.ts';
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

type Row = readonly [what: string, of: readonly string[], mayEvict: boolean];

const names = (objects: readonly KubeObject[]) =>
  objects.map(({ kind, metadata }) =>
    [kind, metadata.namespace ?? [], metadata.name].flat().join('/'),
  );
const isPart = (owner: KubeObject) => (controllerOf(owner)?.kind ?? 'CronJob') !== 'CronJob';
const isUnfinished = (owner: KubeObject) =>
  Number(valueAt(owner, ['status', 'updatedReplicas'])) <
  Number(valueAt(owner, ['spec', 'replicas']));
const halfLifeOf = (role: KubeObject) => valueAt(role, ['spec', 'sharing', 'halfLifeSeconds']);
const isRevocable = ({ metadata: { labels, annotations } }: Pod) =>
  (labels?.[LABEL.tier] ?? annotations?.[LABEL.tier]) === 'revocable';

function rowsOf({ snapshot, nowMs, change, operator, starts, errors }: Facts): readonly Row[] {
  const all = <T extends KubeObject>(...refs: ResourceRef[]) =>
    refs.flatMap((ref) => (snapshot.get(ref) ?? []) as T[]);
  const pods = all<Pod>(kube.PODS).filter((pod) => isActive(pod) && !isHelper(pod));
  const present = new Set(pods.map(workloadOf));
  const started = [...new Set(starts.map(({ workload }) => workload))];
  const frameworks = all(mezzo.FRAMEWORKS).filter((it) => !valueAt(it, ['status', 'completed']));
  const foreign = [...present].filter((workload) => !SIMULATED_OWNER.test(workload));
  foreign.push(...names(all(kube.BATCH_JOBS, kube.STATEFUL_SETS).filter(isPart)));
  const unfinished = names(all(kube.DEPLOYMENTS, kube.STATEFUL_SETS).filter(isUnfinished));
  const revocable = pods.filter(isRevocable);
  const claiming = pods.filter(({ spec }) => spec.resourceClaims?.length);
  const isLater = (it: KubeObject) => Date.parse(String(valueAt(it, ['spec', 'start']))) > nowMs;
  const hasNewHalfLife = (it: KubeObject) =>
    halfLifeOf(it) &&
    !all(mezzo.ROLES).some(
      (old) => old.metadata.name === it.metadata.name && halfLifeOf(old) === halfLifeOf(it),
    );
  const { version = programVersion() } = operator;
  // biome-ignore format: a table
  return [
    ['other objects of the manifest', change.others ?? [], true],
    ['errors of the operator on the copy', errors, true],
    ["the installed operator's version, which is not this command's", version === programVersion() ? [] : [version], true],
    ['what webhooks and LimitRanges add to jobs that have no Pod yet', started.filter((it) => !present.has(it)), true],
    ['the new tasks of frameworks', names(frameworks), true],
    ['the weights that follow from usage history under a new half-life', names(change.objects.filter(hasNewHalfLife)), true],
    ['other controllers, which are assumed to replace each stopped Pod and to create no others', foreign, started.some((it) => foreign.includes(it))],
    ['the further steps of rollouts', unfinished, started.some((it) => unfinished.includes(it))],
    ['the idle CPU on which revocable Pods run', revocable.map(workloadOf), starts.some(({ node }) => revocable.some(({ spec }) => spec.nodeName === node))],
    ['the allocation of claimed devices', claiming.map(workloadOf), claiming.some(({ spec }) => !spec.nodeName)],
    ['ResourceQuotas, which may refuse new Pods', names(all(kube.RESOURCE_QUOTAS)), false],
    ['HorizontalPodAutoscalers', names(all(kube.POD_AUTOSCALERS)), false],
    ['the time until a window opens; a new or changed window opens now', names([...change.objects, ...all(mezzo.MAINTENANCE_WINDOWS)].filter(isLater)), false],
    ["the API server's checks, because you may not make a dry run of", change.isAsWritten ? names(change.objects) : [], false],
  ];
}

/** Lists what the copy leaves out: the rows that name something, and what is always left out. */
export function gapsOf(facts: Facts): readonly Gap[] {
  const gaps = rowsOf(facts).flatMap(([what, of, mayEvict]) => {
    const distinct = [...new Set(of)];
    const more = distinct.length > MAX_NAMES ? ` and ${distinct.length - MAX_NAMES} more` : '';
    return of.length === 0
      ? []
      : { what: `${what}: ${distinct.slice(0, MAX_NAMES).join(', ')}${more}`, mayEvict };
  });
  return [...gaps, ...ALWAYS.map((what) => ({ what, mayEvict: false }))];
}
