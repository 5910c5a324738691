name: 'due: an instance does not get its fair share back'
seed: '17'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
reference: sharing
actions:
  - {kind: node, name: node-1, cpus: 2, zone: a, labels: {example.com/model: p, example.com/rack: r2}}
  - {kind: node, name: node-2, cpus: 2, zone: b, labels: {example.com/model: q, example.com/rack: r2}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 3, sharing: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 3}}
  - {kind: create, of: role, name: x, spec: {path: x, weight: 1}}
  - {kind: create, of: quota, name: x, spec: {role: x, guarantees: {cpus: 2}}}
  - {kind: job, name: job11, role: x, instances: 2, cpus: 1, tier: preemptible, spec: {}, onePer: host}
  - {kind: job, name: job12, role: a/x, instances: 2, cpus: 1, tier: preemptible, spec: {}}
  - {kind: wait, seconds: 8}
  - {kind: delete, of: quota, name: 'y'}
  - {kind: when, moment: a preemption is intended, event: {kind: edit, of: node, name: '@held', spec: {unschedulable: true}}}
  - {kind: create, of: quota, name: a-y, spec: {role: a/y, guarantees: {cpus: 1}}}
  - {kind: job, name: rival14, role: a/y, instances: 2, cpus: 2, priority: 9, memGi: 3, spec: {}}
  - {kind: create, of: quota, name: b, spec: {role: b, guarantees: {cpus: 1}}}
  - {kind: job, name: rival15, role: b, instances: 2, cpus: 1, memGi: 3, spec: {}}
  - {kind: rest}
  - {kind: delete, of: quota, name: b}
