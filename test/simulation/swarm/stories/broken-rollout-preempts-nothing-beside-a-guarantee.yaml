name: a broken production rollout preempts nothing beside a forced guarantee
seed: '11801460'
actions:
  - {kind: node, name: node-4, cpus: 3}
  - {kind: node, name: node-5, cpus: 2, zone: a, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: node, name: node-6, cpus: 4, zone: a, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: node, name: node-7, cpus: 2, zone: b, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: node, name: node-8, cpus: 3, zone: a, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: node, name: node-9, cpus: 3, zone: a, labels: {example.com/model: q, example.com/rack: r2}}
  - {kind: node, name: node-10, cpus: 4, zone: b, labels: {example.com/model: r, example.com/rack: r1}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 3, sharing: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 2}}
  - {kind: job, name: fill20, role: b, instances: 3, cpus: 2, isAdhoc: true, isGuest: true, owner: Workflow, spec: {}}
  - {kind: job, name: fill21, role: b, instances: 4, cpus: 1, tier: production, priority: 1, stopSeconds: 25, isGuest: true, surges: true, spec: {}}
  - {kind: job, name: fill22, role: b, instances: 2, cpus: 2, isAdhoc: true, tier: preemptible, framework: {answerMs: 10}}
  - {kind: wait, seconds: 4}
  - {kind: create, of: quota, name: a-x, spec: {role: a/x, guarantees: {cpus: 16}, force: true}}
  - {kind: brokenRollout, name: fill21}
  - {kind: rest}
