name: a production Pod waits beside a budget and a step within its share
seed: '11800971'
actions:
  - {kind: node, name: node-1, cpus: 4, zone: a, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: node, name: node-2, cpus: 4, zone: b, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: create, of: role, name: c, spec: {path: c, weight: 1}}
  - {kind: job, name: small11, role: b, instances: 1, cpus: 0.5, priority: 0, hostPort: 8080, isAdhoc: true, isGuest: true, spec: {}, owner: Workflow, annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: on-completion}}
  - {kind: job, name: small12, role: b, instances: 1, cpus: 1, priority: 0, hostPort: 8080, isGuest: true, surges: true, spec: {}}
  - {kind: create, of: budget, name: budget13, spec: {selector: {matchLabels: {app: small12}}, minAvailable: 1}}
  - {kind: wait, seconds: 4}
  - {kind: restart, name: small12}
  - {kind: job, name: urgent19, role: a, instances: 2, cpus: 2, team: blue, isGuest: true, surges: true, tier: production, staysWhole: true, spec: {}}
  - {kind: wait, seconds: 8}
  - {kind: drain, name: '@held'}
  - {kind: node, name: node-3, cpus: 4, zone: b, labels: {example.com/model: q, example.com/rack: r2}}
  - {kind: brokenRollout, name: urgent19}
  - {kind: rest}
