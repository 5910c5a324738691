name: 'essential: a service loses room that Mezzo did not take'
seed: '3'
actions:
  - {kind: node, name: node-1, cpus: 4, gpus: 4}
  - {kind: node, name: node-2, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 0}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: job, name: small14, role: a/x, instances: 3, cpus: 0.25, gpus: 1, isGuest: true, surges: true, priority: 0, spec: {}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: fill18, role: a/x, instances: 4, cpus: 0.25, gpus: 1, stopSeconds: 6, isAdhoc: true, runSeconds: 6, priority: 0, spec: {}}
  - {kind: wait, seconds: 20}
  - {kind: evict, app: small14}
  - {kind: wait, seconds: 6}
