// The tours of the concept pages, and the guides that share a cluster with them.

import { CLUSTER } from './commonNotes.ts';
import type { Course, Notes } from './guideSteps.ts';

type NotesByPage = { readonly [page: string]: Notes };

const OUR_CLUSTER: Notes = { values: { 'mezzo status': `mezzo status --name ${CLUSTER}` } };

/** The eviction that the page about evicted Pods looks into. */
const EVICT_A_WORKER = `kubectl apply -f - <<'YAML' &&
apiVersion: v1
kind: Namespace
metadata: {name: shop, labels: {mezzo.dev/admit: "true"}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: worker, namespace: shop}
spec:
  replicas: 4
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: worker}}
  template:
    metadata: {labels: {app: worker}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - {name: main, image: "busybox:1.36", command: [sleep, "86400"], resources: {requests: {cpu: 1}}}
YAML
kubectl wait -n shop statefulset/worker --for=jsonpath='{.status.readyReplicas}'=4 --timeout=1m &&
kubectl apply -f - <<'YAML' &&
apiVersion: mezzo.dev/v1alpha1
kind: ServiceJob
metadata: {name: db}
spec:
  role: "*"
  tier: production
  template: {image: "busybox:1.36", command: [sleep, "86400"], resources: {cpus: 1, mem: 32Mi}, killGraceSeconds: 1}
YAML
kubectl wait sj/db --for=condition=Ready --timeout=1m`;

const QUOTAS: NotesByPage = {
  'examples/tours/roles-and-quotas.md': {},
  'examples/tours/namespace-roles.md': {},
  'examples/tours/job-order.md': {},
  'examples/tours/quota-usage.md': {},
  'examples/tours/reservations.md': {},
  'examples/tours/pools.md': {},
  'examples/tours/access.md': {},
  'examples/tours/scale.md': {
    values: { 'npm run status': `npm run status -- --name ${CLUSTER}` },
  },
};

const SHARING: NotesByPage = {
  'examples/tours/sharing.md': {},
  'examples/tours/usage-history.md': {},
  'examples/tours/large-pods.md': {},
};

const EVICTION: NotesByPage = {
  'examples/tours/who-can-evict-whom.md': {},
  'examples/tours/preemption.md': {},
  'examples/tours/essential.md': {},
  'examples/tours/moves.md': {},
  'docs/guide/evicted.md': {
    commands: {
      'kubectl get events …': { first: EVICT_A_WORKER },
      // The page says that the journal answers after the Pod and its events are gone.
      'mezzo journal list …': {
        first:
          'kubectl delete sj/db namespace/shop && kubectl wait pods -l mezzo.dev/job --for=delete --timeout=1m',
      },
    },
  },
};

const PODS: NotesByPage = {
  'examples/tours/scheduling.md': {},
  'examples/tours/pods.md': {},
  'examples/tours/rollouts.md': {},
  'examples/tours/gangs.md': {},
};

const CAPACITY: NotesByPage = {
  'examples/tours/offers.md': OUR_CLUSTER,
  'examples/tours/mesos-on-kubernetes.md': OUR_CLUSTER,
  'examples/tours/maintenance.md': {},
  'examples/tours/hardware.md': {},
  'examples/tours/oversubscription.md': {},
  'docs/guide/oversubscription.md': { values: { 'magent NODE': 'magent mezzo-node-1' } },
};

/** The pages of a subject are followed on one cluster, in their order. */
const SUBJECTS = [QUOTAS, SHARING, EVICTION, PODS, CAPACITY];

export const TOUR_NOTES: NotesByPage = Object.fromEntries(SUBJECTS.flatMap(Object.entries));

export const TOUR_COURSES: readonly Course[] = SUBJECTS.map((notes) => ({
  only: 'mezzo',
  reads: Object.keys(notes).map((page) => [page]),
}));
