name: a borrower with requests is evicted two minutes after its actuator is removed
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: wait, seconds: 3}
  - {kind: lend, millis: 2000, actuators: {except: []}}
  - {kind: job, name: ordinary, role: a, isGuest: true, instances: 1, cpus: 0.5, memGi: 1, tier: revocable}
  - {kind: rest}
  - {kind: lend, millis: 2000, actuators: {except: [node-1]}}
  - {kind: wait, seconds: 200}
  - {kind: rest}
