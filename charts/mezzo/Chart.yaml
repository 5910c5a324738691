apiVersion: v2
name: mezzo
description: >-
  A Mesos-style offer layer on Kubernetes: two-level scheduling with roles, quotas, reservations and revocable
  capacity, a job scheduler, and the Mesos v1 scheduler HTTP API.
type: application
version: 0.7.0
appVersion: 0.7.0
# selectableFields in the CRDs and node-bound service account tokens are on by default from 1.31.
kubeVersion: '>=1.31.0-0'
keywords:
  - scheduler
  - operator
  - mesos
  - quota
  - batch
annotations:
  # The oldest release whose operator may still run during an upgrade.
  previousRelease: 0.6.0
  artifacthub.io/category: integration-delivery
  artifacthub.io/license: Apache-2.0
  artifacthub.io/operator: 'true'
  artifacthub.io/operatorCapabilities: Basic Install
  artifacthub.io/containsSecurityUpdates: 'false'
  artifacthub.io/changes: |
    - kind: added
      description: operator, node agent, CRDs, alerts and the admission policies that fence both accounts
  artifacthub.io/crds: |
    - {kind: Role, version: v1alpha1, name: roles.mezzo.dev, displayName: Role, description: A place in the tree of roles that share the cluster}
    - {kind: Quota, version: v1alpha1, name: quotas.mezzo.dev, displayName: Quota, description: Guarantees and limits of a role}
    - {kind: Pool, version: v1alpha1, name: pools.mezzo.dev, displayName: Pool, description: A kind of node with its own fair shares and quotas}
    - {kind: Reservation, version: v1alpha1, name: reservations.mezzo.dev, displayName: Reservation, description: Resources of chosen nodes kept for a role}
    - {kind: ServiceJob, version: v1alpha1, name: servicejobs.mezzo.dev, displayName: ServiceJob, description: Keeps N instances of a task running}
    - {kind: CronJob, version: v1alpha1, name: cronjobs.mezzo.dev, displayName: CronJob, description: Starts an AdhocJob on a schedule}
    - {kind: AdhocJob, version: v1alpha1, name: adhocjobs.mezzo.dev, displayName: AdhocJob, description: Runs tasks to completion}
    - {kind: Framework, version: v1alpha1, name: frameworks.mezzo.dev, displayName: Framework, description: A scheduler that receives offers over the v1 scheduler API}
    - {kind: Agent, version: v1alpha1, name: agents.mezzo.dev, displayName: Agent, description: A node as Mezzo sees it}
    - {kind: MaintenanceWindow, version: v1alpha1, name: maintenancewindows.mezzo.dev, displayName: MaintenanceWindow, description: When nodes are frozen or drained}
