name: 'quota: status.inEffect differs from the accepted spec'
seed: '4'
reference: untidy
actions:
  - {kind: node, name: node-lab, cpus: 3}
  - {kind: create, of: role, name: lab, spec: {path: lab, preemption: {enabled: true}}}
  - {kind: create, of: role, name: lab-a, spec: {path: lab/a, preemption: {enabled: false}}}
  - {kind: job, cpus: 1, name: holder, role: lab/a, instances: 2}
  - {kind: rest}
  - {kind: create, of: quota, name: lab, spec: {role: lab, limits: {cpus: 1}, force: false}}
  - {kind: rest}
