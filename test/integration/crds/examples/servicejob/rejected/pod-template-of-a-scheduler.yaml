# expect: spec.podTemplate.spec.nodeName
# expect: Mezzo chooses the node; leave it out, and use constraints
# expect: spec.podTemplate.spec.schedulerName
# expect: Mezzo places the Pods of its jobs itself
# expect: spec.podTemplate.spec.ephemeralContainers
# expect: spec.podTemplate.spec.schedulingGates
apiVersion: mezzo.dev/v1alpha1
kind: ServiceJob
metadata:
  name: example
spec:
  role: eng
  podTemplate:
    spec:
      containers: [{name: web, image: registry.example/web:1.0}]
      nodeName: node-1
      schedulerName: volcano
      ephemeralContainers: [{name: debug, image: busybox}]
      schedulingGates: [{name: example.com/wait}]
