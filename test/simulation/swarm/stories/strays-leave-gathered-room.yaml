name: guests that are bound against their nomination do not take gathered room again and again
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 300}
strays: [small]
actions:
  - {kind: node, name: node-1, cpus: 4, labels: {example.com/model: p}}
  - {kind: node, name: node-2, cpus: 4, labels: {example.com/model: q}}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: job, name: first, role: b, instances: 1, cpus: 2, nodeSelector: {example.com/model: p}, isAdhoc: true, runSeconds: 11, spec: {}}
  - {kind: job, name: second, role: b, instances: 1, cpus: 2, nodeSelector: {example.com/model: q}, isAdhoc: true, runSeconds: 7, spec: {}}
  - {kind: job, name: third, role: b, instances: 1, cpus: 2, nodeSelector: {example.com/model: q}, isAdhoc: true, runSeconds: 17, spec: {}}
  - {kind: wait, seconds: 1}
  - {kind: job, name: small, role: b, instances: 12, cpus: 2, isAdhoc: true, isGuest: true, tier: preemptible, runSeconds: 29, spec: {}}
  - {kind: wait, seconds: 4}
  - {kind: job, name: large, role: a, instances: 1, cpus: 4, nodeSelector: {example.com/model: p}, isAdhoc: true, runSeconds: 5, spec: {}}
  - {kind: rest}
