name: a managed gang spans pools if it must spread over their zones
seed: '1'
actions:
  - {kind: node, name: node-2, cpus: 4, gpus: 4}
  - {kind: node, name: node-3, cpus: 4, zone: b, labels: {example.com/model: q, example.com/rack: r1}, gpus: 4}
  - {kind: create, of: pool, name: q, spec: {selector: {example.com/model: q}, fallbackSeconds: 4}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: FairShare, afterSeconds: 30, minRunSeconds: 300, halfLifeSeconds: 600}}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: job, name: small14, role: a/y, instances: 2, cpus: 0.25, avoids: {app: small14, per: zone}, isGuest: true, spec: {gang: {minCount: 2, timeoutSeconds: 20}}}
  - {kind: wait, seconds: 4}
