name: an essential task reclaims in one pool although spare peers use up its role's shares in another
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 4, gpus: 4}
  - {kind: node, name: node-2, cpus: 4, labels: {example.com/model: r}, gpus: 4}
  - {kind: create, of: pool, name: r, spec: {selector: {example.com/model: r}, order: 2}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1, sharing: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}}}
  - {kind: create, of: role, name: a-x-p, spec: {path: a/x/p, weight: 1}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 2}}
  - {kind: job, name: batch, role: a/y, instances: 3, cpus: 0.25, gpus: 1}
  - {kind: job, name: spare, role: a/x/p, instances: 6, cpus: 0.25, gpus: 1, pools: [default]}
  - {kind: job, name: other, role: a/y, instances: 3, cpus: 0.25, gpus: 1}
  - {kind: wait, seconds: 7}
  - {kind: job, name: web, role: a/x/p, instances: 1, cpus: 0.25, gpus: 1}
  - {kind: rest}
