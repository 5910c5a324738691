name: 'due: a drain does not end'
seed: '6834'
actions:
  - {kind: node, name: node-2, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 2, sharing: {reclaim: Guarantee, afterSeconds: 3, minRunSeconds: 6}}}
  - {kind: job, name: borrower11, role: a, instances: 2, cpus: 0.5, minAvailable: 1}
  - {kind: wait, seconds: 4}
  - {kind: window, name: window20, mode: Drain, nodes: [node-2], seconds: 36000, deadlineSeconds: 20}
  - {kind: rest}
