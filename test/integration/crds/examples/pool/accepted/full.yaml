apiVersion: mezzo.dev/v1alpha1
kind: Pool
metadata:
  name: example
spec:
  selector: {karpenter.sh/capacity-type: reserved}
  byLabel: kubernetes.io/arch
  order: -10
  orderByValue: {arm64: -20}
  fallbackSeconds: 300
