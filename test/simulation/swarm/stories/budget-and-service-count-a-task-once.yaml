name: a task that its budget and its service both need hides no spare peer from an essential task
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 6}
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: job, name: shop, role: a, instances: 2, cpus: 1, minAvailable: 2}
  - {kind: create, of: budget, name: shop, spec: {selector: {matchLabels: {app: shop}}, minAvailable: 2}}
  - {kind: job, name: batch, role: a, instances: 2, cpus: 1, isAdhoc: true}
  - {kind: wait, seconds: 8}
  - {kind: job, name: cart, role: a, instances: 1, cpus: 1}
  - {kind: rest}
