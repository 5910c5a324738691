# expect: must name who may use the templates
apiVersion: mezzo.dev/v1alpha1
kind: Framework
metadata:
  name: example
spec:
  templates:
    - name: worker
      podTemplate:
        spec:
          containers:
            - {name: task, image: "busybox:1.36"}
