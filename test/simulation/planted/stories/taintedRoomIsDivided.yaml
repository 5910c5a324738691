name: two teams share the node that is not tainted
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: node, name: node-2, cpus: 4, taint: dedicated}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: first, role: a, instances: 4, cpus: 1}
  - {kind: rest}
  - {kind: job, name: second, role: b, instances: 4, cpus: 1}
  - {kind: rest}
