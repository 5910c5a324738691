# In Mesos a decline starts no run, so the agent waits for the next one.
name: NotInLastRun
options: {mode: mesos}
steps:
  - addFramework: {id: F1, roles: [a]}
  - addAgent: {id: A1, total: {cpus: 2}}
    expect: [{framework: F1, role: a, agent: A1, resources: {cpus: 2}}]
  - addFramework: {id: F2, roles: [b]}
    expect: []
  - recover: {framework: F1, role: a, agent: A1, resources: {cpus: 2}}
    expect: []
    expectWhy: [{framework: F2, role: b, checks: {NotInLastRun: 1}}]
