import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { foreignGateOf } from './agentOfPod.ts';

/** Why a task is not bound yet. */
export function whyUnbound(pod: Pod): string {
  const { metadata, spec, status } = pod;
  const gate = foreignGateOf(pod);
  if (gate !== undefined)
    return `waits until its scheduling gate ${gate} is removed; an admission webhook added that gate`;
  const scheduled = status?.conditions?.find((condition) => condition.type === 'PodScheduled');
  const message = scheduled?.reason === 'Unschedulable' ? scheduled.message : undefined;
  const why = message === undefined ? '' : `: ${message.replace(/[.\s]+$/, '')}`;
  const claims = (spec.volumes ?? []).flatMap(({ name, persistentVolumeClaim, ephemeral }) =>
    ephemeral === undefined ? (persistentVolumeClaim?.claimName ?? []) : `${metadata.name}-${name}`,
  );
  const hasClaims = claims.length > 0 || (spec.resourceClaims ?? []).length > 0;
  const more = claims.length > 0 ? `pvc ${claims.join(' ')}` : `pod ${metadata.name}`;
  return `waits for kube-scheduler to bind it${hasClaims ? ' with its claims' : ''}${why}; see kubectl describe ${more}`;
}
