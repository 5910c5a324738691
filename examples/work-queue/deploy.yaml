# The work queue as a Pod. README.md creates the two ConfigMaps.
apiVersion: v1
kind: Namespace
metadata: { name: work-queue }
---
apiVersion: mezzo.dev/v1alpha1
kind: Role
metadata: { name: work-queue }
spec: { path: work-queue, namespaces: [work-queue] }
---
# Each start of the program resumes this Framework, with its tasks.
apiVersion: mezzo.dev/v1alpha1
kind: Framework
metadata: { name: work-queue, namespace: work-queue }
spec:
  principal: system:serviceaccount:work-queue:scheduler
  tier: preemptible
  templates:
    - name: worker
      podTemplate:
        spec:
          automountServiceAccountToken: false
          securityContext: { runAsNonRoot: true, runAsUser: 65534 }
          containers: [{ name: task, image: "busybox:1.36" }]
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: scheduler, namespace: work-queue }
---
# The principal may be offered the role's resources, and may create Pods in its namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: work-queue-offers }
rules: [{ apiGroups: [mezzo.dev], resources: [roles], resourceNames: [work-queue], verbs: [offer] }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: work-queue-offers }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: work-queue-offers }
subjects: [{ kind: ServiceAccount, name: scheduler, namespace: work-queue }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: create-pods, namespace: work-queue }
rules: [{ apiGroups: [""], resources: [pods], verbs: [create] }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: create-pods, namespace: work-queue }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: create-pods }
subjects: [{ kind: ServiceAccount, name: scheduler, namespace: work-queue }]
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: queue, namespace: work-queue }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: scheduler, namespace: work-queue }
spec:
  replicas: 1
  strategy: { type: Recreate } # two instances would take the framework from each other
  selector: { matchLabels: { app: scheduler } }
  template:
    metadata: { labels: { app: scheduler } }
    spec:
      serviceAccountName: scheduler
      automountServiceAccountToken: false
      securityContext: { runAsNonRoot: true, runAsUser: 1000, fsGroup: 1000 }
      containers:
        - name: scheduler
          image: node:24-slim
          command: [node, /app/main.mjs]
          args:
            - --url=https://mezzo.mezzo-system:8443
            - --token-file=/app/token
            - --queue=/queue
            - --role=work-queue
            - --template=worker
          env: [{ name: NODE_EXTRA_CA_CERTS, value: /app/ca.crt }]
          resources: { requests: { cpu: 50m, memory: 128Mi } }
          volumeMounts:
            - { name: app, mountPath: /app }
            - { name: queue, mountPath: /queue }
      volumes:
        - { name: queue, persistentVolumeClaim: { claimName: queue } }
        - name: app
          projected:
            sources:
              - configMap: { name: program }
              - configMap: { name: mezzo-ca }
              - serviceAccountToken: { audience: mezzo, path: token }
