# expect: metadata.name default stands for the nodes that no Pool selects
apiVersion: mezzo.dev/v1alpha1
kind: Pool
metadata:
  name: default
spec:
  selector: {disk: ssd}
