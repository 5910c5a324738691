name: a gang is no demand in a pool in which no zone holds its minimum
seed: '11720004'
reference: pools
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: node, name: node-2, cpus: 2, zone: b, labels: {example.com/model: q, example.com/rack: r2}}
  - {kind: node, name: node-3, cpus: 2, labels: {example.com/model: q, example.com/rack: r2}}
  - {kind: create, of: pool, name: q, spec: {selector: {example.com/model: q}, order: 1, fallbackSeconds: 4}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 2}}
  - {kind: job, name: fill11, role: b, instances: 4, cpus: 1}
  - {kind: job, name: fill12, role: b, instances: 4, cpus: 1, isAdhoc: true, spec: {gang: {minCount: 3, timeoutSeconds: 10, topologyKey: topology.kubernetes.io/zone}}}
