# Each node holds one task of wide, so its further tasks can run only as these end. Role b is owed
# that room again, and late would wait for it in vain, on a node that the gang needs. Role b was not ahead,
# so it may end the gang's first burst. The second one holds against it.
name: no room is gathered that the job whose task ends would take back for its fair share
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
reference: sharing
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: node, name: node-2, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 3}}
  - {kind: create, of: role, name: c, spec: {path: c, weight: 1}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: wide, role: b, instances: 16, cpus: 1, memGi: 3, isAdhoc: true, runSeconds: 29}
  - {kind: wait, seconds: 1}
  - {kind: job, name: small, role: a, instances: 16, cpus: 1, memGi: 1, isAdhoc: true, runSeconds: 23}
  - {kind: wait, seconds: 1}
  - {kind: job, name: late, role: a, instances: 1, cpus: 1, memGi: 3, isAdhoc: true, runSeconds: 17}
  - {kind: wait, seconds: 3}
  - {kind: job, name: gang, role: c, instances: 3, cpus: 1, isAdhoc: true, runSeconds: 25, spec: {gang: {minCount: 3}}}
  - {kind: wait, seconds: 170}
