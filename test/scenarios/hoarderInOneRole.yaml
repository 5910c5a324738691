# Hoarding counts per role, is named as the reason, and ends with the answer.
name: HoarderInOneRole
options: {mode: mezzo, hoardAfterSeconds: 10}
steps:
  - addFramework: {id: F1, roles: [a]}
  - addAgent: {id: A1, total: {cpus: 2}}
    expect: [{framework: F1, role: a, agent: A1, resources: {cpus: 2}}]
  - advance: {seconds: 11}
    expect: []
  - addAgent: {id: A2, total: {cpus: 2}}
    expect: []
    expectWhy: [{framework: F1, role: a, checks: {HoardingOffers: 2}}]
  - updateFramework: {id: F1, roles: [a, b]}
    expect: [{framework: F1, role: b, agent: A2, resources: {cpus: 2}}]
  - suppress: {framework: F1, roles: [b]}
  - addAgent: {id: A3, total: {cpus: 2}}
    expect: []
  - recover: {framework: F1, role: a, agent: A1, resources: {cpus: 2}, refuseSeconds: 60}
    expect: [{framework: F1, role: a, agent: A3, resources: {cpus: 2}}]
