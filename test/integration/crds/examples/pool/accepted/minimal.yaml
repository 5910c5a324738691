apiVersion: mezzo.dev/v1alpha1
kind: Pool
metadata:
  name: example
spec:
  byLabel: nvidia.com/gpu.product
