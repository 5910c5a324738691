name: a program gets its applied Framework, although the cache does not have it yet
seed: '7400570'
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: Guarantee, afterSeconds: 3, minRunSeconds: 0}}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: wait, seconds: 3}
  - {kind: fault, how: swallowCalls, hits: leader, seconds: 8}
  - {kind: wait, seconds: 2}
  - {kind: job, name: large16, role: a/y, instances: 1, cpus: 4, framework: {answerMs: 1000}}
  - {kind: plenty}
