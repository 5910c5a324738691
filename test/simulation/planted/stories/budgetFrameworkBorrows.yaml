name: 'reclaim: a preemptible task gets a guarantee that cannot be taken back from it'
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
reference: sharing
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: create, of: quota, name: b, spec: {role: b, guarantees: {cpus: 2}}}
  - {kind: create, of: budget, name: kept, spec: {selector: {matchLabels: {app: fill}}, minAvailable: 2}}
  - {kind: rest}
  - {kind: job, name: fill, role: a, instances: 2, cpus: 1, framework: {}}
  - {kind: rest}
