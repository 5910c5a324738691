name: 'hopeless: a hopeless job preempts'
seed: '84'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
reference: sharing
actions:
  - {kind: node, name: node-1, cpus: 2, zone: b, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: node, name: node-2, cpus: 3, zone: a, labels: {example.com/model: r, example.com/rack: r1}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 10}}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 2}}
  - {kind: job, name: fill11, role: a, instances: 4, cpus: 2, spec: {}}
  - {kind: wait, seconds: 4}
  - {kind: job, name: urgent12, role: a, instances: 3, cpus: 1, tier: production, spec: {}}
  - {kind: rest}
  - {kind: job, name: hopeless13, role: b, instances: 8, cpus: 1, spec: {gang: {minCount: 8, timeoutSeconds: 10}}}
