apiVersion: mezzo.dev/v1alpha1
kind: Framework
metadata:
  name: example
spec:
  principal: system:serviceaccount:team-a:scheduler
  roles: [eng/web, eng/batch, "*"]
  capabilities: [MULTI_ROLE, PARTITION_AWARE]
  failoverTimeoutSeconds: 604800
  frameworkName: Example scheduler
  frameworkId: 6a3b1c9e-0001
  user: nobody
  podTemplate:
    image: busybox:1.36
    serviceAccountName: tasks
    imagePullPolicy: Always
    tolerations:
      - {key: dedicated, value: batch, effect: NoSchedule}
      - {operator: Exists}
  templates:
    - name: worker
      podTemplate:
        spec:
          containers:
            - {name: task, image: "busybox:1.36"}
