const NODE_LEASE_SECONDS = 400;

/**
 * Kubelets normally renew their leases every 10 s, which is 100 writes a second for 1,000 nodes.
 * Here the API server shares its cores with all other processes, so these nodes renew a tenth as
 * often.
 */
export const QUIET_NODES = {
  nodeLeaseSeconds: NODE_LEASE_SECONDS,
  controllerManagerArgs: [`--node-monitor-grace-period=${2 * NODE_LEASE_SECONDS}s`],
};
