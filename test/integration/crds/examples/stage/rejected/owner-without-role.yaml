# expect: must name the role that pays
apiVersion: mezzo.dev/v1alpha1
kind: Stage
metadata:
  name: stage-ann
spec: {owner: ann}
