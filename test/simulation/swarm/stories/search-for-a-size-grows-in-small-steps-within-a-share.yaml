name: a search for the size of a framework's tasks grows in small steps if its share is below one CPU
seed: '96600041'
policy: {reclaim: FairShare, afterSeconds: 30, minRunSeconds: 300}
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 2, sharing: {reclaim: FairShare, afterSeconds: 30, minRunSeconds: 300}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: framework, role: b, tier: preemptible, cpus: 1, tasks: 2, framework: {answerMs: 10, sendsNoRequest: true}}
  - {kind: job, name: fill11, role: a, instances: 4, cpus: 0.25}
  - {kind: job, name: fill12, role: a/x, instances: 3, cpus: 0.5}
  - {kind: rest}
