name: 'preemption: the victims do not suffice: AvoidedByPods'
seed: '5'
reference: untidy
actions:
  - {kind: node, name: node-lab, cpus: 3}
  - {kind: create, of: role, name: lab, spec: {path: lab, preemption: {enabled: true}}}
  - {kind: create, of: role, name: lab-a, spec: {path: lab/a, preemption: {enabled: true}}}
  - {kind: create, of: role, name: lab-b, spec: {path: lab/b, preemption: {enabled: false}}}
  - {kind: job, cpus: 1, tolerates: [lab], name: holder, role: lab/a, instances: 2, avoids: {app: challenger, per: host}}
  - {kind: rest}
  - {kind: create, of: reservation, name: lab, spec: {role: lab/b, agent: node-lab, resources: {cpus: 1}}}
  - {kind: job, cpus: 1, tolerates: [lab], name: challenger, role: lab/a, instances: 1, tier: production}
  - {kind: rest}
