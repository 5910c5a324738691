name: 'gangs: a gang stays below minCount beyond its timeout'
seed: '6'
reference: sharing
actions:
  - {kind: node, name: node-1, cpus: 2, zone: b, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: wait, seconds: 4}
  - {kind: rest}
  - {kind: breakGang, closes: itsNodes}
  - {kind: rest}
  - {kind: openNodes}
  - {kind: wait, seconds: 2}
  - {kind: breakGang, closes: allNodes}
  - {kind: wait, seconds: 30}
  - {kind: openNodes}
  - {kind: wait, seconds: 4}
  - {kind: when, moment: a task is created, afterMs: 0, event: {kind: killOperator}}
  - {kind: job, name: rival14, role: a, instances: 1, cpus: 2, spec: {}}
  - {kind: create, of: quota, name: b, spec: {role: b, guarantees: {cpus: 1}}}
  - {kind: job, name: rival15, role: b, instances: 2, cpus: 1, spec: {gang: {minCount: 2, timeoutSeconds: 20}}}
  - {kind: rest}
  - {kind: job, name: rival16, role: a, instances: 2, cpus: 1, isAdhoc: true, runSeconds: 15, spec: {gang: {minCount: 2, timeoutSeconds: 10}}}
  - {kind: rest}
  - {kind: edit, of: node, name: node-1, spec: {unschedulable: true}}
  - {kind: wait, seconds: 4}
  - {kind: edit, of: quota, name: b, spec: {guarantees: {cpus: 2}, limits: null, tierLimits: null, pools: null, role: b}}
  - {kind: job, name: rival17, role: b, instances: 2, cpus: 1, isAdhoc: true, runSeconds: 15, spec: {}}
  - {kind: wait, seconds: 2}
  - {kind: edit, of: quota, name: a, spec: {guarantees: {cpus: 1}, limits: null, tierLimits: null, pools: null, role: a}}
  - {kind: job, name: rival18, role: a, instances: 1, cpus: 1, priority: 9, spec: {}}
  - {kind: wait, seconds: 2}
  - {kind: rest}
  - {kind: breakGang, closes: itsNodes}
