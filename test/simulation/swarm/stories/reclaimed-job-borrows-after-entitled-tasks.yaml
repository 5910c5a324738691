name: a reclaimed job borrows again only after the entitled tasks
seed: '7600166'
policy: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 2}}
  - {kind: create, of: reservation, name: kept11, spec: {role: a, resources: {cpus: 1}, agent: node-1}}
  - {kind: job, name: small12, role: b, instances: 1, cpus: 1, isAdhoc: true, runSeconds: 44}
  - {kind: job, name: small13, role: b, instances: 4, cpus: 1, isAdhoc: true, runSeconds: 15}
  - {kind: job, name: large14, role: a, instances: 1, cpus: 2}
  - {kind: rest}
