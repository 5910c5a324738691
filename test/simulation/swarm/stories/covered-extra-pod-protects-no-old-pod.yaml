name: a ready extra Pod within the share protects no smaller old Pod beyond it
reference: sharing
policy: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 6}
actions:
  - {kind: node, name: node-1, cpus: 3}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 2}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: job, name: shop, role: a, instances: 1, cpus: 1, spec: {}}
  - {kind: job, name: block, role: b, instances: 2, cpus: 1, tier: production, spec: {}}
  - {kind: rest}
  - {kind: edit, of: service, name: shop, spec: {instances: 3}}
  - {kind: rest}
  - {kind: resize, name: shop, cpus: 2}
  - {kind: rest}
  - {kind: edit, of: service, name: block, spec: {instances: 0}}
  - {kind: rest}
  - {kind: job, name: rival, role: b, instances: 1, cpus: 1, spec: {}}
  - {kind: rest}
