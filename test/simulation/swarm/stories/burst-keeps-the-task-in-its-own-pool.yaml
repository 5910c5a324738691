name: a temporary excess keeps the job's task in its pool, although another one runs elsewhere
seed: '11720540'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 6}
reference: pools
actions:
  - {kind: node, name: node-1, cpus: 4, labels: {example.com/model: p}}
  - {kind: node, name: node-2, cpus: 4, labels: {example.com/model: q}}
  - {kind: create, of: pool, name: model, spec: {byLabel: example.com/model}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: c, spec: {path: c, weight: 2}}
  - {kind: job, name: small, role: c, instances: 12, cpus: 2, nodeSelector: {example.com/model: p}, isAdhoc: true, runSeconds: 23}
  - {kind: wait, seconds: 4}
  - {kind: job, name: large, role: a, instances: 2, cpus: 4}
