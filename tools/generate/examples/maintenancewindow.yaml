apiVersion: mezzo.dev/v1alpha1
kind: MaintenanceWindow
metadata: {name: kernel}
spec:
  agents: [node-1, node-2]
  start: "2030-01-12T22:00:00Z"
  durationSeconds: 7200
