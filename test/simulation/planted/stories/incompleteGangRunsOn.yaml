name: 'gangs: a gang stays below minCount beyond its timeout'
seed: '6'
reference: sharing
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: job, name: rival15, role: b, instances: 2, cpus: 1, spec: {gang: {minCount: 2, timeoutSeconds: 20}}}
  - {kind: rest}
  - {kind: breakGang, closes: itsNodes}
