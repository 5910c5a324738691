name: an update stays paused on the former image after two nodes have died under the new one
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 1}
  - {kind: node, name: node-2, cpus: 1}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: job, name: wiki, role: a, instances: 2, cpus: 1, spec: {update: {batchSize: 2}}}
  - {kind: wait, seconds: 10}
  - {kind: image, name: wiki, image: 'app:2'}
  - {kind: wait, seconds: 3}
  - {kind: nodeDies, name: node-1}
  - {kind: nodeDies, name: node-2}
  - {kind: node, name: node-3, cpus: 4}
  - {kind: rest}
