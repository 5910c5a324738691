name: a preemption that counts on the warned victim of another one evicts nothing before that one
seed: '1'
policy: {reclaim: Guarantee, afterSeconds: 3, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: node, name: node-2, cpus: 1}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: job, name: batch, role: a, instances: 1, cpus: 2, isAdhoc: true, priority: 1}
  - {kind: wait, seconds: 2}
  - {kind: job, name: spark, role: a, instances: 1, cpus: 2, tier: preemptible, framework: {answerMs: 300}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: brief, role: b, instances: 1, cpus: 1, tier: production, isAdhoc: true, runSeconds: 20}
  - {kind: create, of: quota, name: b, spec: {role: b, guarantees: {cpus: 5}}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: small, role: b, instances: 1, cpus: 1}
  - {kind: wait, seconds: 15, until: a preemption is intended}
  - {kind: job, name: large, role: b, instances: 1, cpus: 3}
  - {kind: wait, seconds: 25}
