# A framework with an old, unanswered offer gets no new ones in that role until it answers.
name: HoarderGetsNoNewOffers
options: {mode: mezzo, hoardAfterSeconds: 10}
steps:
  - addFramework: {id: F1, roles: [a]}
  - addAgent: {id: A1, total: {cpus: 2}}
    expect: [{framework: F1, role: a, agent: A1, resources: {cpus: 2}}]
  - advance: {seconds: 9}
    expect: []
  - addAgent: {id: A2, total: {cpus: 2}}
    expect: [{framework: F1, role: a, agent: A2, resources: {cpus: 2}}]
  - advance: {seconds: 2}
    expect: []
  - addAgent: {id: A3, total: {cpus: 2}}
    expect: []
  - addFramework: {id: F2, roles: [b]}
    expect: [{framework: F2, role: b, agent: A3, resources: {cpus: 2}}]
