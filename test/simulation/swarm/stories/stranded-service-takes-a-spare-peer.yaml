name: a service that is shut out of its pool takes a spare peer in another
seed: '9500623'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 3, zone: a, labels: {example.com/model: p}}
  - {kind: node, name: node-2, cpus: 3, zone: a, labels: {example.com/model: q}}
  - {kind: create, of: pool, name: model, spec: {byLabel: example.com/model, order: 2}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: large, role: b, instances: 1, cpus: 3, nodeSelector: {example.com/model: p}, isGuest: true, surges: true, spec: {}}
  - {kind: wait, seconds: 2}
  - {kind: framework, role: a, tier: preemptible, cpus: 1, tasks: 3, framework: {answerMs: 300}}
  - {kind: wait, seconds: 4}
  - {kind: job, name: small, role: a, instances: 1, cpus: 1, isGuest: true, surges: true, tier: preemptible, spec: {}}
  - {kind: rest}
