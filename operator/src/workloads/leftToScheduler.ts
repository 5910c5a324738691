import type { Pod, PodVolume } from '../../../common/schema/kubeObjects.ts';
import { type JobTemplateFields, podTemplateOf } from '../tasks/podTemplateOf.ts';
import { admittedPodOf, type Trial } from './podTrials.ts';

/**
 * Whether the template's Pods need a feature that only kube-scheduler provides or checks.
 * PersistentVolumeClaims are not considered here. kube-scheduler binds such Pods, and uses the
 * agent that Mezzo chose if that agent qualifies.
 */
export function isLeftToScheduler(template: JobTemplateFields, trial: Trial | undefined): boolean {
  const admitted = admittedPodOf(trial);
  if (admitted === undefined && trial?.kind === 'undecided' && trial.isSizeUnknown) return true;
  const { spec } = admitted ?? podTemplateOf(template);
  // A Pod with a scheduling gate may not set nodeName.
  const isGated = (spec.schedulingGates ?? []).length > 0;
  const hasDevices = (spec.resourceClaims ?? []).length > 0;
  return isGated || hasDevices || needsFeature(spec) || (spec.volumes ?? []).some(isInlineDisk);
}

/**
 * Features that only some kubelets have. Source: Kubernetes
 * `component-helpers/nodedeclaredfeatures`.
 */
const needsFeature = ({
  hostNetwork,
  hostUsers,
  containers,
  initContainers = [],
}: Pod['spec']): boolean =>
  (hostNetwork === true && hostUsers === false) ||
  [...containers, ...initContainers].some((container) =>
    container.restartPolicyRules?.some(({ action }) => action === 'RestartAllContainers'),
  );

/**
 * Volume sources that a node can attach only in limited numbers, or only once per volume.
 * Source: Kubernetes `plugins/volumerestrictions` and `plugins/nodevolumelimits`.
 */
const INLINE_DISKS: ReadonlySet<string> = new Set([
  'awsElasticBlockStore',
  'azureDisk',
  'azureFile',
  'cinder',
  'gcePersistentDisk',
  'iscsi',
  'portworxVolume',
  'rbd',
  'vsphereVolume',
]);

const isInlineDisk = (volume: PodVolume): boolean =>
  Object.keys(volume).some((source) => INLINE_DISKS.has(source));
