# expect: must have one container
apiVersion: mezzo.dev/v1alpha1
kind: Framework
metadata:
  name: example
spec:
  principal: ann
  templates:
    - name: worker
      podTemplate:
        spec:
          containers:
            - {name: task, image: "busybox:1.36"}
            - {name: logs, image: "busybox:1.36"}
