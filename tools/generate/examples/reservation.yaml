apiVersion: mezzo.dev/v1alpha1
kind: Reservation
metadata: {name: shop-ssd}
spec:
  role: shop
  resources: {cpus: 2, mem: 4Gi}
  selector: {disktype: ssd}
  count: 3
