name: a framework keeps the offer of its victims' room while a sibling gathers the quota of their parent
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: node, name: node-2, cpus: 4}
  - {kind: node, name: node-3, cpus: 4}
  - {kind: node, name: node-4, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a, sharing: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, preemption: {enabled: false}}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y}}
  - {kind: create, of: quota, name: a, spec: {role: a, limits: {cpus: 9}}}
  - {kind: job, name: fill, role: a/x, instances: 8, cpus: 1, isAdhoc: true}
  - {kind: wait, seconds: 2}
  - {kind: job, name: large, role: a/x, instances: 1, cpus: 2, isAdhoc: true}
  - {kind: wait, seconds: 20}
  - {kind: job, name: small, role: a/x, instances: 2, cpus: 0.5, isAdhoc: true}
  - {kind: wait, seconds: 3}
  - {kind: job, name: rival, role: a/y, instances: 3, cpus: 1, framework: {answerMs: 10000}}
  - {kind: wait, seconds: 70}
