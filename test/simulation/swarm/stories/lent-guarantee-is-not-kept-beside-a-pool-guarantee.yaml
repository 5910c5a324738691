name: a role with an unmet guarantee in a full pool borrows the guarantee of another role elsewhere
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 30}
actions:
  - {kind: node, name: node-1, cpus: 2, labels: {example.com/model: p}}
  - {kind: node, name: node-2, cpus: 1, labels: {example.com/model: q}}
  - {kind: create, of: pool, name: p, spec: {selector: {example.com/model: p}}}
  - {kind: create, of: role, name: a, spec: {path: a, sharing: {reclaim: Never}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: job, name: fill, role: a/y, instances: 2, cpus: 1, pools: [p], isAdhoc: true, spec: {}}
  - {kind: wait, seconds: 3}
  - {kind: create, of: quota, name: a-x, spec: {role: a/x, pools: [{name: p, guarantees: {cpus: 1}}]}}
  - {kind: create, of: quota, name: b, spec: {role: b, guarantees: {cpus: 1}}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: web, role: a/x, instances: 1, cpus: 1, spec: {}}
  - {kind: rest}
