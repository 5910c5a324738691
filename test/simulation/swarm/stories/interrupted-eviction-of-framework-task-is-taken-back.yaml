name: a task of a framework is no victim once its eviction was interrupted and is not needed
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: framework, role: a, tier: preemptible, cpus: 1, tasks: 2, framework: {answerMs: 10}}
  - {kind: wait, seconds: 6}
  - {kind: when, moment: a task is stopped, afterMs: 0, event: {kind: killOperator}}
  - {kind: job, name: urgent, role: a, instances: 1, cpus: 2, tier: production}
  - {kind: wait, seconds: 8, until: a victim is evicted}
  - {kind: node, name: node-2, cpus: 4}
  - {kind: wait, seconds: 60}
  - {kind: nodeDies, name: node-1}
  - {kind: rest}
