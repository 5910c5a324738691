name: a fair share takes the borrowed task beside one that runs in a Reservation
seed: '11800150'
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: node, name: node-2, cpus: 4, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: create, of: pool, name: q, spec: {selector: {example.com/model: q}, order: 1, fallbackSeconds: 4}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 0}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 2}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 2}}
  - {kind: create, of: reservation, name: kept11, spec: {role: a/x, resources: {cpus: 1}, agent: node-2}}
  - {kind: job, name: fill16, role: a/x, instances: 8, cpus: 1}
  - {kind: wait, seconds: 20}
  - {kind: job, name: rival17, role: a/y, instances: 4, cpus: 1}
  - {kind: rest}
