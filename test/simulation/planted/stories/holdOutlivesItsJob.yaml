name: 'waiting: free room is not used'
seed: '5'
reference: untidy
actions:
  - {kind: node, name: node-lab, cpus: 3}
  - {kind: create, of: role, name: lab, spec: {path: lab, preemption: {enabled: true}}}
  - {kind: create, of: role, name: lab-a, spec: {path: lab/a, preemption: {enabled: true}}}
  - {kind: create, of: role, name: lab-b, spec: {path: lab/b, preemption: {enabled: false}}}
  - {kind: job, cpus: 1, name: holder, role: lab/a, instances: 2}
  - {kind: rest}
  - {kind: create, of: reservation, name: lab, spec: {role: lab/b, agent: node-lab, resources: {cpus: 1}}}
  - {kind: when, moment: a victim is evicted, event: {kind: edit, of: service, name: challenger, spec: {instances: 0}}}
  - {kind: job, cpus: 1, name: challenger, role: lab/a, instances: 1, tier: production}
  - {kind: rest}
