name: a task that is deleted unseen runs again, although its node's clock is behind
seed: '7900274'
failureRate: 0.15
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: node, name: node-2, cpus: 4}
  - {kind: foreignPod, name: blocker12, node: node-2, cpus: 2, stopSeconds: 0}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 6}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 3}}
  - {kind: create, of: role, name: a-x-p, spec: {path: a/x/p, weight: 2}}
  - {kind: job, name: small13, role: a/x/p, instances: 3, cpus: 1, isAdhoc: true}
  - {kind: wait, seconds: 4}
  - {kind: fault, how: refuseCalls, hits: all, seconds: 30}
  - {kind: deleteYoungest}
  - {kind: rest}
