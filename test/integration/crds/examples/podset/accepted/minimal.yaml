apiVersion: mezzo.dev/v1alpha1
kind: PodSet
metadata:
  name: deployment-web-xi8xga8q
spec:
  owner: {kind: Deployment, name: web}
  role: eng/web
  tier: preemptible
  priority: 0
