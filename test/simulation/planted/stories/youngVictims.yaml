name: 'reclaim: a victim has not run minRunSeconds'
seed: '27'
reference: sharing
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 6}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: job, name: fill12, role: a/x, instances: 4, cpus: 1, spec: {gang: {minCount: 3, timeoutSeconds: 20, topologyKey: topology.kubernetes.io/zone}}}
  - {kind: wait, seconds: 4}
  - {kind: job, name: urgent13, role: a/y, instances: 1, cpus: 1}
