apiVersion: mezzo.dev/v1alpha1
kind: Pool
metadata: {name: gpu}
spec:
  byLabel: nvidia.com/gpu.product
