# expect: spec.update.steps[0].instances
# expect: must be a number of instances or a percentage from 1% to 100%
apiVersion: mezzo.dev/v1alpha1
kind: ServiceJob
metadata: {name: web}
spec:
  role: eng/web
  template: {image: web:1, resources: {cpus: 1}}
  update: {steps: [{instances: 0%}]}
