name: two roles that take one node from each other do so less and less often
seed: '96000402'
policy: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 4, gpus: 3}
  - {kind: node, name: node-2, cpus: 4, gpus: 3}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: borrower, role: a, cpus: 0.25, gpus: 2, instances: 2}
  - {kind: job, name: builds, role: b, instances: 6, cpus: 1}
  - {kind: wait, seconds: 10}
  - {kind: job, name: batch0, role: b, cpus: 0.25, gpus: 2, isAdhoc: true, runSeconds: 5, instances: 1}
  - {kind: job, name: batch1, role: b, cpus: 0.25, gpus: 2, isAdhoc: true, runSeconds: 5, instances: 1}
  - {kind: job, name: batch2, role: b, cpus: 0.25, gpus: 2, isAdhoc: true, runSeconds: 5, instances: 1}
  - {kind: job, name: batch3, role: b, cpus: 0.25, gpus: 2, isAdhoc: true, runSeconds: 5, instances: 1}
  - {kind: job, name: batch4, role: b, cpus: 0.25, gpus: 2, isAdhoc: true, runSeconds: 5, instances: 1, spec: {after: [{job: batch0}]}}
  - {kind: job, name: batch5, role: b, cpus: 0.25, gpus: 2, isAdhoc: true, runSeconds: 5, instances: 1, spec: {after: [{job: batch1}]}}
  - {kind: job, name: batch6, role: b, cpus: 0.25, gpus: 2, isAdhoc: true, runSeconds: 5, instances: 1, spec: {after: [{job: batch2}]}}
  - {kind: job, name: batch7, role: b, cpus: 0.25, gpus: 2, isAdhoc: true, runSeconds: 5, instances: 1, spec: {after: [{job: batch3}]}}
  - {kind: job, name: batch8, role: b, cpus: 0.25, gpus: 2, isAdhoc: true, runSeconds: 5, instances: 1, spec: {after: [{job: batch4}]}}
  - {kind: job, name: batch9, role: b, cpus: 0.25, gpus: 2, isAdhoc: true, runSeconds: 5, instances: 1, spec: {after: [{job: batch5}]}}
  - {kind: job, name: huge, role: a, instances: 4, cpus: 3.9, isAdhoc: true, isGuest: false, runSeconds: 86400}
  - {kind: wait, seconds: 120}
