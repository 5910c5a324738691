name: 'lease: a valid lease is taken'
seed: '2'
actions:
  - {kind: create, of: role, name: ops, spec: {path: ops}}
  - {kind: wait, seconds: 12}
  - {kind: fault, how: refuseCalls, hits: all, seconds: 21}
  - {kind: wait, seconds: 20}
