name: 'recount: _ the obstacle of ServiceJob/apps/challenger is room, but the operator has limit'
seed: '0'
actions:
  - {kind: node, name: node-lab, cpus: 2, taint: lab}
  - {kind: create, of: role, name: lab, spec: {path: lab, preemption: {enabled: true}}}
  - {kind: create, of: role, name: lab-a, spec: {path: lab/a, preemption: {enabled: true}}}
  - {kind: create, of: role, name: lab-b, spec: {path: lab/b, preemption: {enabled: true}}}
  - {kind: job, cpus: 1, tolerates: [lab], name: holder, role: lab/a, instances: 2}
  - {kind: create, of: quota, name: lab, spec: {role: lab, limits: {cpus: 1}, force: true}}
  - {kind: node, name: node-own, cpus: 1}
  - {kind: job, cpus: 1, name: challenger, role: lab/b, instances: 1, tier: production}
  - {kind: rest}
