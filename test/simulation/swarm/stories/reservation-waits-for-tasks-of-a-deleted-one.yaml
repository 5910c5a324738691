name: a Reservation takes no room that tasks of a deleted one still use
seed: '8000581'
policy: {reclaim: FairShare, afterSeconds: 30, minRunSeconds: 300}
moves: true
actions:
  - {kind: when, moment: room is gathered, afterMs: 4420, event: {kind: killOperator}}
  - {kind: node, name: node-1, cpus: 2, zone: a, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: node, name: node-2, cpus: 2, zone: a, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 2}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: create, of: reservation, name: kept11, spec: {role: a, resources: {cpus: 1, mem: 1Gi}, agent: node-1}}
  - {kind: create, of: reservation, name: kept12, spec: {role: a, resources: {cpus: 1, mem: 1Gi}, agent: node-1}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: small13, role: b, instances: 1, cpus: 1, isAdhoc: true, runSeconds: 7, tier: preemptible, priority: 0, spec: {}}
  - {kind: job, name: small14, role: b, instances: 1, cpus: 1, isAdhoc: true, runSeconds: 11, tier: preemptible, priority: 0, spec: {}}
  - {kind: job, name: small15, role: b, instances: 1, cpus: 1, isAdhoc: true, runSeconds: 17, tier: preemptible, priority: 0, spec: {}}
  - {kind: wait, seconds: 1}
  - {kind: job, name: small16, role: b, instances: 12, cpus: 1, tier: preemptible, isAdhoc: true, runSeconds: 23, priority: 0, spec: {}}
  - {kind: job, name: small17, role: b, instances: 12, cpus: 1, tier: preemptible, isAdhoc: true, runSeconds: 29, priority: 0, spec: {}}
  - {kind: wait, seconds: 4}
  - {kind: job, name: large18, role: a, instances: 2, cpus: 2, tier: preemptible, priority: 0, spec: {gang: {minCount: 2, timeoutSeconds: 10}}}
  - {kind: wait, seconds: 70}
  - {kind: killOperator}
  - {kind: wait, seconds: 1}
  - {kind: job, name: large19, role: a, instances: 1, cpus: 4, priority: 5, spec: {movable: false}}
  - {kind: job, name: large20, role: a, instances: 2, cpus: 4, spec: {}}
  - {kind: wait, seconds: 8, until: room is gathered}
  - {kind: delete, of: reservation, name: kept11}
  - {kind: wait, seconds: 1}
  - {kind: create, of: reservation, name: kept21, spec: {role: b, resources: {cpus: 1, mem: 1Gi}, agent: node-1}}
  - {kind: wait, seconds: 8}
  - {kind: restart, name: large18}
  - {kind: rest}
  - {kind: edit, of: service, name: large20, spec: {instances: 1}}
  - {kind: wait, seconds: 8, until: room is held}
  - {kind: when, moment: a burst runs, afterMs: 0, event: {kind: killOperator}}
  - {kind: job, name: rival22, role: a, instances: 2, cpus: 1, tier: production, priority: 9, spec: {movable: false}}
  - {kind: wait, seconds: 2}
  - {kind: nodeDies, name: '@held'}
  - {kind: rest}
  - {kind: job, name: hopeless23, role: a, instances: 3, cpus: 5, priority: 9, spec: {}}
  - {kind: rest}
  - {kind: node, name: node-3, cpus: 2, zone: b, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: rest}
  - {kind: freshLeader}
  - {kind: plenty}
