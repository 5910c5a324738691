# expect: spec.selector
# expect: must contain valid Kubernetes labels
apiVersion: mezzo.dev/v1alpha1
kind: Reservation
metadata:
  name: example
spec:
  role: eng
  selector: {zone: "a b"}
  resources: {cpus: 1}
