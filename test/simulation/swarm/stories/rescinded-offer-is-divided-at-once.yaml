name: all jobs get their part of a rescinded offer at once
seed: '1061'
actions:
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: job, name: small14, role: b, instances: 1, cpus: 1, priority: 0, isGuest: true, surges: true, spec: {}}
  - {kind: job, name: small15, role: b, instances: 3, cpus: 1, tier: preemptible, framework: {answerMs: 10000}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: fill18, role: b, instances: 4, cpus: 1, isAdhoc: true, priority: 0, spec: {}}
  - {kind: node, name: node-2, cpus: 2, zone: a, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: job, name: late21, role: b, instances: 2, cpus: 1, priority: 1, spec: {}}
  - {kind: job, name: urgent22, role: b, instances: 3, cpus: 3, minAvailable: 3, tier: production, spec: {}}
  - {kind: plenty}
