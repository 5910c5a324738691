name: 'preemption: the victims do not suffice: NodeTainted'
seed: '4'
reference: untidy
actions:
  - {kind: node, name: node-1, cpus: 2, zone: a, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 3}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: rest}
  - {kind: job, name: fill12, role: b, instances: 2, cpus: 2, priority: 1, tolerates: [dedicated], spec: {}}
  - {kind: job, name: fill13, role: b, instances: 2, cpus: 2, tolerates: [dedicated], team: blue, minAvailable: 1, spec: {}}
  - {kind: create, of: budget, name: budget14, spec: {selector: {matchLabels: {app: fill12}}, minAvailable: 1}}
  - {kind: create, of: budget, name: budget15, spec: {selector: {matchLabels: {team: blue}}, minAvailable: 1}}
  - {kind: rest}
  - {kind: job, name: urgent16, role: b, instances: 2, cpus: 2, tolerates: [dedicated], minAvailable: 1, tier: production, spec: {}}
  - {kind: rest}
  - {kind: create, of: reservation, name: kept17, spec: {role: a, resources: {cpus: 2, mem: 1Gi}, agent: node-1}}
  - {kind: node, name: node-lab, cpus: 3, zone: lab, taint: lab}
  - {kind: create, of: role, name: lab, spec: {path: lab, preemption: {enabled: true}}}
  - {kind: create, of: role, name: lab-a, spec: {path: lab/a, preemption: {enabled: true}}}
  - {kind: job, cpus: 1, tolerates: [lab], name: holder, role: lab/a, instances: 2}
  - {kind: rest}
