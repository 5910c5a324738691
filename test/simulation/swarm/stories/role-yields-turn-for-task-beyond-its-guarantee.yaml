name: a role below its guarantee does not start a task that a waiting role would reclaim at once
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 7}
  - {kind: node, name: node-2, cpus: 7}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 2}}
  - {kind: create, of: quota, name: a, spec: {role: a, guarantees: {cpus: 7}}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: guaranteed, role: a, instances: 14, cpus: 3, isAdhoc: true, runSeconds: 11, tier: preemptible}
  - {kind: job, name: entitled, role: b, instances: 14, cpus: 3, isAdhoc: true, runSeconds: 7, tier: preemptible}
  - {kind: rest}
