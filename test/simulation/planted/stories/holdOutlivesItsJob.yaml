name: 'waiting: free room is not used'
seed: '5'
reference: untidy
actions:
  - {kind: node, name: node-1, cpus: 2, zone: b, labels: {example.com/model: p, example.com/rack: r2}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 2}}
  - {kind: job, name: urgent17, role: b, instances: 2, cpus: 1, tolerates: [dedicated], isAdhoc: true, tier: production, spec: {}}
  - {kind: job, name: urgent18, role: a, instances: 2, cpus: 2, isAdhoc: true, priority: 9, spec: {}}
  - {kind: rest}
  - {kind: foreignPod, name: foreign19, node: node-1, cpus: 0.5}
  - {kind: rest}
  - {kind: delete, of: pod, name: foreign19}
  - {kind: rest}
  - {kind: node, name: node-lab, cpus: 3, zone: lab, taint: lab}
  - {kind: create, of: role, name: lab, spec: {path: lab, preemption: {enabled: true}}}
  - {kind: create, of: role, name: lab-a, spec: {path: lab/a, preemption: {enabled: true}}}
  - {kind: create, of: role, name: lab-b, spec: {path: lab/b, preemption: {enabled: false}}}
  - {kind: job, cpus: 1, tolerates: [lab], name: holder, role: lab/a, instances: 2, avoids: {app: challenger, per: host}}
  - {kind: rest}
  - {kind: create, of: reservation, name: lab, spec: {role: lab/b, agent: node-lab, resources: {cpus: 1}}}
  - {kind: rest}
  - {kind: when, moment: a victim is evicted, event: {kind: edit, of: service, name: challenger, spec: {instances: 0}}}
  - {kind: job, cpus: 1, tolerates: [lab], name: challenger, role: lab/a, instances: 1, tier: production}
  - {kind: rest}
