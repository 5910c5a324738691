apiVersion: mezzo.dev/v1alpha1
kind: Quota
metadata:
  name: example
spec:
  role: eng
  guarantees: {example.com/fpga: 2, example.com/nic: 1}
  limits: {example.com/fpga: "2", example.com/token: 1G}
