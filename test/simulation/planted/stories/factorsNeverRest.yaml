name: 'convergence: the cluster never comes to rest'
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 0, halfLifeSeconds: 60}
actions:
  - {kind: node, name: node-1, cpus: 5}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: create, of: role, name: c, spec: {path: c}}
  - {kind: job, name: a, role: a, instances: 3, cpus: 1}
  - {kind: job, name: b, role: b, instances: 3, cpus: 1}
  - {kind: job, name: c, role: c, instances: 3, cpus: 1}
  - {kind: rest, quietSeconds: 180}
