name: a new leader reclaims nothing before an idle framework has suppressed its offers again
seed: '9500833'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 4, labels: {example.com/model: p}}
  - {kind: node, name: node-2, cpus: 4, labels: {example.com/model: p}}
  - {kind: node, name: node-3, cpus: 4, labels: {example.com/model: p}}
  - {kind: node, name: node-4, cpus: 4, labels: {example.com/model: q}}
  - {kind: create, of: pool, name: p, spec: {selector: {example.com/model: p}}}
  - {kind: create, of: pool, name: q, spec: {selector: {example.com/model: q}, order: -1}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 3}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 2}}
  - {kind: create, of: role, name: ops, spec: {path: ops}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: large-b, role: b, instances: 2, cpus: 4, spec: {}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: idle, role: a, instances: 3, cpus: 1, tier: production, pools: [p], framework: {answerMs: 1000, sendsNoRequest: true}}
  - {kind: job, name: fixed-b, role: b, instances: 1, cpus: 1, tier: production, pools: [p], spec: {}}
  - {kind: job, name: fixed-ops, role: ops, instances: 2, cpus: 0.025, tier: production, pools: [p], spec: {}}
  - {kind: job, name: small-a, role: a, instances: 1, cpus: 1, isAdhoc: true, spec: {}}
  - {kind: job, name: tiny-a, role: a, instances: 2, cpus: 0.5, isAdhoc: true, spec: {}}
  - {kind: wait, seconds: 8}
  - {kind: job, name: backlog-b, role: b, instances: 3, cpus: 1, pools: [p], isAdhoc: true, spec: {}}
  - {kind: node, name: node-5, cpus: 4, labels: {example.com/model: q}}
  - {kind: node, name: node-6, cpus: 4, labels: {example.com/model: q}}
  - {kind: job, name: large-a, role: a, instances: 2, cpus: 4, pools: [q], isAdhoc: true, spec: {}}
  - {kind: wait, seconds: 8}
  - {kind: job, name: waiting-b, role: b, instances: 1, cpus: 1, isAdhoc: true, spec: {}}
  - {kind: rest}
  - {kind: freshLeader}
