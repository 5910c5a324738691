name: two roles share the room that an unlent guarantee leaves
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 3}
reference: sharing
actions:
  - {kind: node, name: node-1, cpus: 8}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: create, of: role, name: c, spec: {path: c}}
  - {kind: create, of: quota, name: a-y, spec: {role: a/y, guarantees: {cpus: 4}}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: filler, role: b, cpus: 1, instances: 4}
  - {kind: wait, seconds: 4}
  - {kind: job, name: rival, role: c, cpus: 1, instances: 4}
  - {kind: rest}
