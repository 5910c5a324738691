# expect: spec.podTemplate.spec.restartPolicy
# expect: must not be Always, as an AdhocJob runs its instances to completion
apiVersion: mezzo.dev/v1alpha1
kind: AdhocJob
metadata:
  name: example
spec:
  role: eng
  podTemplate:
    spec:
      restartPolicy: Always
      containers: [{name: load, image: registry.example/load:1.0}]
