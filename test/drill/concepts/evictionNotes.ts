// The pages about preemption and eviction.

import type { Course, Notes } from '../guideSteps.ts';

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

export const EVICTION_NOTES: { readonly [page: string]: Notes } = {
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

export const EVICTION_COURSES: readonly Course[] = [
  { only: 'mezzo', reads: Object.keys(EVICTION_NOTES).map((page) => [page]) },
];
