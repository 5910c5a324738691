name: 'reclaim: ReclaimGuarantee under the policy Never'
seed: '48'
reference: sharing
actions:
  - {kind: node, name: node-1, cpus: 2, zone: b, labels: {example.com/model: p, example.com/rack: r2}}
  - {kind: node, name: node-2, cpus: 4, zone: b, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: node, name: node-3, cpus: 3, zone: b, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: Never, afterSeconds: 2, minRunSeconds: 6}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: job, name: fill11, role: a/y, instances: 4, cpus: 1, isAdhoc: true, runSeconds: 6, spec: {maxRunSeconds: 26}}
  - {kind: job, name: fill13, role: a/y, instances: 3, cpus: 1.5, priority: 1, isAdhoc: true, runSeconds: 6, spec: {}}
  - {kind: wait, seconds: 4}
  - {kind: create, of: quota, name: a-x, spec: {role: a/x, guarantees: {cpus: 3}}}
  - {kind: job, name: rival14, role: a/x, instances: 3, cpus: 1, spec: {}}
