apiVersion: mezzo.dev/v1alpha1
kind: ServiceJob
metadata: {name: large}
spec:
  role: TEAM
  instances: 1
  update: {watchSeconds: 1}
  template: {image: 'app:1', killGraceSeconds: 1, resources: {cpus: 3, mem: 16Mi}}
