name: a job gets its entitlement in a pool from flexible tasks that outrank the rest of their role
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 6}
reference: pools
actions:
  - {kind: node, name: node-2, cpus: 3, labels: {example.com/model: q}}
  - {kind: create, of: pool, name: q, spec: {selector: {example.com/model: q}}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 2}}
  - {kind: create, of: role, name: c, spec: {path: c}}
  - {kind: job, name: high, role: b, instances: 3, cpus: 1, priority: 5}
  - {kind: rest}
  - {kind: node, name: node-1, cpus: 4}
  - {kind: job, name: top, role: b, instances: 1, cpus: 0.5, priority: 9}
  - {kind: job, name: low, role: b, instances: 1, cpus: 1, pools: [default]}
  - {kind: job, name: other, role: c, instances: 1, cpus: 1, pools: [default]}
  - {kind: rest}
  - {kind: job, name: large, role: c, instances: 1, cpus: 2, pools: [q]}
  - {kind: rest}
