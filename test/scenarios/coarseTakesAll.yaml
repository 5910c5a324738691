# Offers are coarse: the first in order gets the whole agent.
name: CoarseTakesAll
options: {mode: mezzo}
steps:
  - addFramework: {id: F1, roles: [a]}
  - addFramework: {id: F2, roles: [b]}
  - addAgent: {id: A1, total: {cpus: 8, mem: 8192}}
    expect: [{framework: F1, role: a, agent: A1, resources: {cpus: 8, mem: 8192}}]
