import { NAMESPACE_ADMIT } from '../../../../common/model/guest.ts';

export interface StageConfig {
  readonly clusterDomain: string;
  /** ClusterRole that the owner gets in a namespace that Mezzo creates. */
  readonly ownerRole: string;
  readonly namespaceLabels: Readonly<Record<string, string>>;
}

/** The chart has the same defaults. */
export const DEFAULT_STAGE_CONFIG: StageConfig = {
  clusterDomain: 'cluster.local',
  ownerRole: 'edit',
  // Without these, the owner of a namespace could pass its role's limits, and run a privileged Pod.
  namespaceLabels: { [NAMESPACE_ADMIT]: 'true', 'pod-security.kubernetes.io/enforce': 'baseline' },
};
