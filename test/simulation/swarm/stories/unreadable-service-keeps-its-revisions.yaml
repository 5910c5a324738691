name: a service that was unreadable for a while can still roll back
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: job, name: wiki, role: a, cpus: 1, instances: 2, spec: {template: {image: app:1, resources: {cpus: 1, mem: 128Mi}}}}
  - {kind: rest}
  - {kind: unreadable, seconds: 5, of: service, name: wiki}
  - {kind: deleteYoungest}
  - {kind: rest}
  - {kind: image, name: wiki, image: broken}
  - {kind: wait, seconds: 60}
