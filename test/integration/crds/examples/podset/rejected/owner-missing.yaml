# expect: spec.owner: Required value
apiVersion: mezzo.dev/v1alpha1
kind: PodSet
metadata:
  name: deployment-web-xi8xga8q
spec:
  role: eng/web
  tier: preemptible
  priority: 0
