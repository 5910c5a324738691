name: a rollout whose budget needs all old Pods reclaims its role's share for the extra Pod
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 6}
  - {kind: create, of: role, name: shop, spec: {path: shop}}
  - {kind: create, of: role, name: data, spec: {path: data}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: cart, role: shop, instances: 2, cpus: 1, isGuest: true, surges: true}
  - {kind: create, of: budget, name: cart, spec: {selector: {matchLabels: {app: cart}}, minAvailable: 2}}
  - {kind: job, name: etl, role: data, instances: 4, cpus: 1, isAdhoc: true}
  - {kind: rest}
  - {kind: restart, name: cart}
  - {kind: rest}
