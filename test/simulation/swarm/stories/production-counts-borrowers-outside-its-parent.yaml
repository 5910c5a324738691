name: production preempts beside a sibling's guarantee that a role outside their parent borrows
seed: '1'
reference: sharing
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 6}
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a, sharing: {reclaim: Guarantee, afterSeconds: 3, minRunSeconds: 6}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: fill, role: b, instances: 2, cpus: 1, isGuest: true, spec: {}}
  - {kind: wait, seconds: 4}
  - {kind: create, of: quota, name: a-y, spec: {role: a/y, guarantees: {cpus: 1}}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: shop, role: a/x, instances: 1, cpus: 0.5, tier: production, spec: {}}
  - {kind: wait, seconds: 20}
  - {kind: rest}
