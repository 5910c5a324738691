name: a story does not restart a service while its spec is unreadable
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: job, name: wiki, role: '*', instances: 1, cpus: 1}
  - {kind: wait, seconds: 2}
  - {kind: unreadable, of: service, name: wiki, seconds: 3}
  - {kind: restart, name: wiki}
  - {kind: wait, seconds: 5}
