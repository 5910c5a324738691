name: a larger successor that yields its extra room keeps the room of its old task
policy: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 2, zone: b}
  - {kind: node, name: node-2, cpus: 2, zone: b}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 3}}
  - {kind: create, of: role, name: x, spec: {path: x, weight: 1}}
  - {kind: create, of: role, name: 'y', spec: {path: 'y', weight: 3}}
  - {kind: create, of: quota, name: x, spec: {role: x, guarantees: {cpus: 1}}}
  - {kind: create, of: quota, name: 'y', spec: {role: 'y', guarantees: {cpus: 2}}}
  - {kind: wait, seconds: 4}
  - {kind: job, name: shop, role: x, instances: 2, cpus: 1, tier: preemptible, spec: {}, onePer: host}
  - {kind: wait, seconds: 2}
  - {kind: job, name: batch, role: b, instances: 2, cpus: 1, tier: preemptible, framework: {answerMs: 3000}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: wide, role: 'y', instances: 1, cpus: 2, tier: preemptible, spec: {}}
  - {kind: wait, seconds: 31}
  - {kind: resize, name: shop, cpus: 1.5}
  - {kind: wait, seconds: 5}
  - {kind: crash, app: batch}
  - {kind: rest}
