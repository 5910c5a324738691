name: a role below its base share gets room that is gathered for a role beyond its own
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: node, name: node-2, cpus: 0.625, labels: {example.com/model: q}}
  - {kind: node, name: node-3, cpus: 0.625}
  - {kind: node, name: node-4, cpus: 0.625}
  - {kind: create, of: role, name: a, spec: {path: a, sharing: {reclaim: Never}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: job, name: fill, role: a/y, instances: 3, cpus: 1.125, isAdhoc: true, spec: {}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: large, role: a/y, instances: 1, cpus: 0.75, isAdhoc: true, spec: {}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: small, role: a/y, instances: 1, cpus: 0.125, nodeSelector: {example.com/model: q}, isAdhoc: true, spec: {}}
  - {kind: wait, seconds: 35}
  - {kind: job, name: sibling, role: a/x, instances: 1, cpus: 2, isAdhoc: true, spec: {}}
  - {kind: job, name: owed, role: b, instances: 1, cpus: 1.5, isAdhoc: true, spec: {}}
  - {kind: rest}
