# What a team has before the commands of `session.ts` run. TEAM stands for its namespace, which is also its role and its stage.
apiVersion: v1
kind: Namespace
metadata: {name: TEAM, annotations: {mezzo.dev/role: TEAM}}
---
apiVersion: mezzo.dev/v1alpha1
kind: Role
metadata: {name: TEAM}
spec: {path: TEAM, namespaces: [TEAM, stage-TEAM-try]}
---
apiVersion: mezzo.dev/v1alpha1
kind: Quota
metadata: {name: TEAM}
spec: {role: TEAM, limits: {cpus: 2}}
---
apiVersion: mezzo.dev/v1alpha1
kind: Stage
metadata: {name: TEAM}
spec: {role: TEAM, defaultRole: TEAM}
---
apiVersion: mezzo.dev/v1alpha1
kind: Framework
metadata: {name: workers, namespace: TEAM}
spec: {frameworkName: workers, principal: 'system:serviceaccount:TEAM:default', roles: [TEAM]}
---
apiVersion: mezzo.dev/v1alpha1
kind: ServiceJob
metadata: {name: shop, namespace: TEAM}
spec:
  role: TEAM
  instances: 2
  update: {watchSeconds: 1, steps: [{instances: 1, approval: true}]}
  template: {image: 'app:1', killGraceSeconds: 1, resources: {cpus: 50m, mem: 16Mi}}
---
apiVersion: mezzo.dev/v1alpha1
kind: ServiceJob
metadata: {name: huge, namespace: TEAM}
spec:
  role: TEAM
  instances: 1
  template: {image: 'app:1', resources: {cpus: 3, mem: 16Mi}}
---
apiVersion: mezzo.dev/v1alpha1
kind: AdhocJob
metadata: {name: batch, namespace: TEAM}
spec:
  role: TEAM
  template: {image: 'app:1', resources: {cpus: 3, mem: 16Mi}}
---
apiVersion: mezzo.dev/v1alpha1
kind: CronJob
metadata: {name: nightly, namespace: TEAM}
spec:
  schedule: 0 3 1 7 *
  jobTemplate:
    spec:
      role: TEAM
      template: {image: 'app:1', killGraceSeconds: 1, resources: {cpus: 50m, mem: 16Mi}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: search, namespace: TEAM}
spec:
  selector: {matchLabels: {app: search}}
  template:
    metadata: {labels: {app: search}}
    spec:
      terminationGracePeriodSeconds: 1
      containers: [{name: search, image: 'app:1', resources: {requests: {cpu: 50m}}}]
