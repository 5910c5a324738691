# Applied over on-8c42a8d9.yaml: the values that 12068233 added.
operator:
  topologyLevels: [operator.topology-levels/block, operator.topology-levels/rack]
  sharing: {move: true}
guests:
  gangsOf: [JobSet, LeaderWorkerSet, RayCluster, PyTorchJob, MPIJob]
