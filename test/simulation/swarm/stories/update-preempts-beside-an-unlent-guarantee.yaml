name: an update preempts although a silent framework keeps its role's guarantee from being lent
seed: '1'
policy: {reclaim: Guarantee, afterSeconds: 2, minRunSeconds: 10}
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: job, name: shop, role: b, instances: 1, cpus: 2, tier: production}
  - {kind: job, name: fill, role: b, instances: 1, cpus: 2}
  - {kind: wait, seconds: 2}
  - {kind: node, name: node-2, cpus: 2}
  - {kind: job, name: more, role: b, instances: 1, cpus: 2}
  - {kind: wait, seconds: 2}
  - {kind: create, of: quota, name: a, spec: {role: a, guarantees: {cpus: 3}}}
  - {kind: job, name: silent, role: a, instances: 1, cpus: 2, framework: {answerMs: 10, sendsNoRequest: true}}
  - {kind: wait, seconds: 4}
  - {kind: resize, name: shop, cpus: 3}
  - {kind: rest}
