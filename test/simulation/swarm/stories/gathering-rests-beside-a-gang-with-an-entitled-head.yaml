name: gathering does not begin and end for ever beside a gang of which only the head fits its share
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 10}
actions:
  - {kind: node, name: node-1, cpus: 3, zone: a, labels: {example.com/model: p}}
  - {kind: node, name: node-2, cpus: 4, zone: a, labels: {example.com/model: q}}
  - {kind: create, of: pool, name: p, spec: {selector: {example.com/model: p}}}
  - {kind: create, of: pool, name: q, spec: {selector: {example.com/model: q}}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: create, of: role, name: c, spec: {path: c, weight: 1}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: side, role: b, instances: 1, cpus: 3, tier: production, pools: [p], spec: {}}
  - {kind: job, name: web, role: b, instances: 1, cpus: 1, pools: [q], spec: {}}
  - {kind: job, name: batch, role: b, instances: 1, cpus: 1, pools: [q], isAdhoc: true, spec: {maxRunSeconds: 7200}}
  - {kind: job, name: first, role: c, instances: 1, cpus: 1.5, spec: {}}
  - {kind: wait, seconds: 3}
  - {kind: gang, plan: {kind: JobSet, name: jobset, role: a, head: {name: head, count: 1, minCount: 1, cpus: 1}, worker: {name: worker, count: 2, minCount: 2, cpus: 1}}}
  - {kind: job, name: second, role: c, instances: 1, cpus: 1.5, isAdhoc: true, spec: {}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: tiny, role: b, instances: 1, cpus: 0.25, pools: [q], isAdhoc: true, spec: {}}
  - {kind: wait, seconds: 40}
  - {kind: rest, quietSeconds: 120}
