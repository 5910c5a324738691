name: a tainted node keeps none of a guarantee that the untainted nodes of its pool are large enough for
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 4, labels: {example.com/model: p}}
  - {kind: node, name: node-2, cpus: 3, labels: {example.com/model: p}, taint: dedicated}
  - {kind: foreignPod, name: other, node: node-1, cpus: 3}
  - {kind: create, of: pool, name: p, spec: {selector: {example.com/model: p}}}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: create, of: quota, name: a, spec: {role: a, pools: [{name: p, guarantees: {cpus: 2}}]}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: tolerant, role: b, instances: 1, cpus: 3, tolerates: [dedicated], spec: {}}
  - {kind: wait, seconds: 12}
  - {kind: rest}
