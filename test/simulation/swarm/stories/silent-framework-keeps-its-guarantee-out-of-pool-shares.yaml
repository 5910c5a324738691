# `silent` finds no room in pool p, and Mezzo does not know its size. The guarantee of b is then not
# lent, so role a is entitled to less of the pools than it holds.
name: the guarantee that a silent framework keeps unlent is left out of the shares of the pools
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 0}
reference: pools
actions:
  - {kind: node, name: node-1, cpus: 2, labels: {example.com/model: p}}
  - {kind: node, name: node-2, cpus: 4, labels: {example.com/model: q}}
  - {kind: create, of: pool, name: p, spec: {selector: {example.com/model: p}}}
  - {kind: create, of: pool, name: q, spec: {selector: {example.com/model: q}}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: create, of: quota, name: b, spec: {role: b, guarantees: {cpus: 1}}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: in-p, role: a, instances: 1, cpus: 2, priority: 1, nodeSelector: {example.com/model: p}}
  - {kind: job, name: in-q, role: a, instances: 2, cpus: 2, nodeSelector: {example.com/model: q}}
  - {kind: wait, seconds: 4}
  - {kind: job, name: silent, role: b, instances: 1, cpus: 1, nodeSelector: {example.com/model: p}, framework: {answerMs: 300, sendsNoRequest: true}}
  - {kind: wait, seconds: 75}
