name: 'reclaim: a guaranteed task is reclaimed'
seed: '17'
policy: {reclaim: Guarantee, afterSeconds: 3, minRunSeconds: 0}
reference: sharing
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: node, name: node-2, cpus: 2}
  - {kind: create, of: role, name: x, spec: {path: x, weight: 1}}
  - {kind: create, of: role, name: 'y', spec: {path: 'y', weight: 2}}
  - {kind: create, of: quota, name: x, spec: {role: x, guarantees: {cpus: 2}}}
  - {kind: create, of: quota, name: 'y', spec: {role: 'y', guarantees: {cpus: 2}}}
  - {kind: job, name: job11, role: x, instances: 2, cpus: 1, spec: {}, onePer: host}
  - {kind: job, name: job13, role: 'y', instances: 1, cpus: 2, priority: 5, memGi: 1, tier: preemptible, spec: {}}
