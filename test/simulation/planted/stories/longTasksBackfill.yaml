name: 'due: startsBy is postponed without a cause'
seed: '12'
reference: sharing
actions:
  - {kind: node, name: node-1, cpus: 2, zone: b, labels: {example.com/model: p, example.com/rack: r2}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 2, sharing: {reclaim: Guarantee, afterSeconds: 3, minRunSeconds: 6}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 2}}
  - {kind: job, name: small11, role: b, instances: 1, cpus: 1, isAdhoc: true, runSeconds: 52, tier: preemptible, priority: 0, spec: {maxRunSeconds: 60}}
  - {kind: job, name: small12, role: b, instances: 4, cpus: 1, isAdhoc: true, runSeconds: 15, tier: preemptible, priority: 0, spec: {maxRunSeconds: 64}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: large13, role: a/y, instances: 2, cpus: 1, isAdhoc: true, runSeconds: 6, spec: {gang: {minCount: 2, timeoutSeconds: 10}}}
  - {kind: wait, seconds: 34}
