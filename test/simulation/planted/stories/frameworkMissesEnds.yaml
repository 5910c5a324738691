name: 'status: a framework is not told that its task has ended'
seed: '4'
actions:
  - {kind: node, name: node-1, cpus: 3, zone: a, labels: {example.com/model: p, example.com/rack: r2}}
  - {kind: node, name: node-2, cpus: 4, zone: a, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: wait, seconds: 3}
  - {kind: framework, role: a, tier: preemptible, cpus: 1, tasks: 2}
  - {kind: create, of: quota, name: a, spec: {role: a, limits: {cpus: 5}}}
  - {kind: job, name: shop13, role: a, instances: 1, cpus: 2, tier: production, spec: {}}
  - {kind: job, name: legacy14, role: a, instances: 1, cpus: 1, tier: production, spec: {}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: fill15, role: a, instances: 4, cpus: 0.5, tier: production, isAdhoc: true, spec: {gang: {minCount: 3, timeoutSeconds: 10}}}
  - {kind: job, name: fill16, role: a, instances: 3, cpus: 1, stopSeconds: 12, isAdhoc: true, spec: {gang: {minCount: 3, timeoutSeconds: 20, topologyKey: topology.kubernetes.io/zone}}}
  - {kind: create, of: budget, name: budget17, spec: {selector: {matchLabels: {app: fill16}}, minAvailable: 2}}
  - {kind: wait, seconds: 4}
  - {kind: edit, of: quota, name: a, spec: {guarantees: null, limits: {cpus: 2}, tierLimits: null, pools: null, role: a}}
  - {kind: rest}
