name: a Pod that returns in free room is in no contest, although an earlier Pod of its name has reclaimed
seed: '11720505'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 6}
namesTier: true
reference: pools
actions:
  - {kind: node, name: node-1, cpus: 4, zone: a, labels: {example.com/model: p, example.com/rack: r1}, gpus: 4}
  - {kind: node, name: node-2, cpus: 4, zone: b, labels: {example.com/model: q, example.com/rack: r1}, gpus: 4}
  - {kind: create, of: pool, name: model, spec: {byLabel: example.com/model, fallbackSeconds: 4}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 2}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: small11, role: b, instances: 1, cpus: 0.5, gpus: 2, priority: 0, pools: [model/p, model/q], isAdhoc: true, runSeconds: 7, tier: preemptible}
  - {kind: job, name: small12, role: b, instances: 1, cpus: 0.5, gpus: 2, isAdhoc: true, runSeconds: 11, tier: preemptible, framework: {answerMs: 10}}
  - {kind: job, name: small13, role: b, instances: 1, cpus: 0.5, gpus: 2, isAdhoc: true, runSeconds: 17, tier: preemptible, framework: {answerMs: 10}}
  - {kind: wait, seconds: 1}
  - {kind: job, name: small14, role: b, instances: 12, cpus: 0.5, gpus: 2, isAdhoc: true, runSeconds: 23, tier: preemptible, framework: {answerMs: 1000, sendsNoRequest: true}}
  - {kind: job, name: small15, role: b, instances: 12, cpus: 0.5, gpus: 2, isAdhoc: true, runSeconds: 29, tier: preemptible, framework: {answerMs: 1000}}
  - {kind: wait, seconds: 4}
  - {kind: job, name: large16, role: a, instances: 4, cpus: 0.25, gpus: 1, isAdhoc: true, runSeconds: 45, tier: preemptible, priority: 0, spec: {gang: {minCount: 4, timeoutSeconds: 20}}}
  - {kind: job, name: large17, role: a, instances: 2, cpus: 0.75, gpus: 3, isAdhoc: true, runSeconds: 25, tier: preemptible, framework: {answerMs: 300, sendsNoRequest: true}}
  - {kind: wait, seconds: 70}
  - {kind: job, name: rival18, role: a, instances: 3, cpus: 0.25, gpus: 1, priority: 9}
  - {kind: job, name: rival19, role: a, instances: 2, cpus: 0.5, gpus: 2, tier: production, isAdhoc: true, runSeconds: 15, framework: {answerMs: 3000, omitsTier: true}}
