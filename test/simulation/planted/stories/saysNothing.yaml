name: 'explained: a Pod waits without an event'
seed: '0'
reference: sharing
actions:
  - {kind: node, name: node-1, cpus: 4, zone: a, labels: {example.com/model: p, example.com/rack: r2}}
  - {kind: node, name: node-2, cpus: 2, zone: a, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: node, name: node-3, cpus: 2, zone: a, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: Guarantee, afterSeconds: 2, minRunSeconds: 6}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 2}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: fill11, role: a/y, instances: 3, cpus: 1, priority: 5, memGi: 1, isAdhoc: true, runSeconds: 40, isGuest: true, spec: {}}
  - {kind: job, name: urgent14, role: a/x, instances: 2, cpus: 2, memGi: 3, isAdhoc: true, runSeconds: 40, isGuest: true, priority: 9, spec: {}}
  - {kind: rest}
  - {kind: job, name: hopeless15, role: a/y, instances: 1, cpus: 5, memGi: 2, isGuest: true, spec: {}}
  - {kind: wait, seconds: 8, until: a victim is evicted}
