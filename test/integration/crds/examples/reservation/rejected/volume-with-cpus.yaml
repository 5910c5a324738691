# expect: spec.volume
# expect: requires agent to be set, and resources to contain only disk
apiVersion: mezzo.dev/v1alpha1
kind: Reservation
metadata:
  name: example
spec:
  role: eng
  agent: node-1
  resources: {cpus: 1, disk: 1Gi}
  volume: {id: data, containerPath: data, from: [{reservation: base, disk: 1Gi}]}
