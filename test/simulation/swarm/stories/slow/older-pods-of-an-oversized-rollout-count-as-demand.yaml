name: the older Pods of a rollout count as demand, although its newest Pod fits on no node
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 30, minRunSeconds: 300}
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: node, name: node-2, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 3, sharing: {reclaim: FairShare}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 2}}
  - {kind: create, of: role, name: x, spec: {path: x}}
  - {kind: create, of: role, name: y, spec: {path: y}}
  - {kind: create, of: quota, name: a-y, spec: {role: a/y, guarantees: {cpus: 2}}}
  - {kind: create, of: quota, name: y, spec: {role: y, guarantees: {cpus: 2}}}
  - {kind: job, name: web, role: x, instances: 2, cpus: 1, onePer: host}
  - {kind: job, name: shop, role: a/y, instances: 2, cpus: 1}
  - {kind: wait, seconds: 5}
  - {kind: job, name: large, role: y, instances: 1, cpus: 2, isGuest: true, surges: true}
  - {kind: wait, seconds: 5}
  - {kind: resize, name: large, cpus: 2.5}
  - {kind: job, name: batch, role: a/x, instances: 1, cpus: 1}
  - {kind: rest}
