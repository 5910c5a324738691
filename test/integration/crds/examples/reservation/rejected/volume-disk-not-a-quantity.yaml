# expect: spec.volume.from[0].disk
# expect: must be a quantity that is not negative, such as 500m, 2, "1.5" or 512Mi
apiVersion: mezzo.dev/v1alpha1
kind: Reservation
metadata:
  name: example
spec:
  role: eng/db
  agent: node-1
  resources: {disk: 1Gi}
  volume:
    id: data
    containerPath: data
    from: [{reservation: base, disk: 1GB}]
