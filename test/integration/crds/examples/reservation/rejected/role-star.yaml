# expect: spec.role
# expect: may not be *; the default role stands for unreserved resources
apiVersion: mezzo.dev/v1alpha1
kind: Reservation
metadata:
  name: example
spec:
  role: "*"
  agent: node-1
  resources: {cpus: 1}
