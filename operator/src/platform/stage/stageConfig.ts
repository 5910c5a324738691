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
  // Without Pod Security, the owner of a namespace could run a privileged Pod.
  namespaceLabels: { 'pod-security.kubernetes.io/enforce': 'baseline' },
};
