suite: journal kept by the release
release: {name: mezzo, namespace: mezzo-system}
tests:
  - it: is off where the cluster cannot be seen
    template: templates/journal/store.yaml
    asserts:
      - hasDocuments: {count: 0}
  - it: is on where the default storage class makes volumes
    template: templates/journal/store.yaml
    kubernetesProvider: &volumes
      scheme: &kinds
        storage.k8s.io/v1/StorageClass:
          gvr: {group: storage.k8s.io, version: v1, resource: storageclasses}
          namespaced: false
        v1/ServiceAccount:
          gvr: {version: v1, resource: serviceaccounts}
          namespaced: true
        v1/PersistentVolumeClaim:
          gvr: {version: v1, resource: persistentvolumeclaims}
          namespaced: true
        apps/v1/StatefulSet:
          gvr: {group: apps, version: v1, resource: statefulsets}
          namespaced: true
      objects:
        - apiVersion: storage.k8s.io/v1
          kind: StorageClass
          metadata: {name: slow}
          provisioner: example.com/disks
        - apiVersion: storage.k8s.io/v1
          kind: StorageClass
          metadata: {name: fast, annotations: {storageclass.kubernetes.io/is-default-class: 'true'}}
          provisioner: example.com/disks
    documentSelector: {path: kind, value: PersistentVolumeClaim}
    asserts:
      - equal: {path: spec.resources.requests.storage, value: 10Gi}
  - it: can leave a missing image behind
    template: templates/journal/store.yaml
    kubernetesProvider: *volumes
    documentSelector: {path: kind, value: StatefulSet}
    asserts:
      - equal: {path: spec.podManagementPolicy, value: Parallel}
  - it: keeps what nobody can change
    template: templates/journal/store.yaml
    set: {journal.store.enabled: true}
    kubernetesProvider:
      scheme: *kinds
      objects:
        - apiVersion: apps/v1
          kind: StatefulSet
          metadata: {name: mezzo-journal, namespace: mezzo-system}
          spec: {podManagementPolicy: OrderedReady}
    documentSelector: {path: kind, value: StatefulSet}
    asserts:
      - equal: {path: spec.podManagementPolicy, value: OrderedReady}
  - it: is off there when disabled
    template: templates/journal/store.yaml
    set: {journal.store.enabled: false}
    kubernetesProvider: *volumes
    asserts:
      - hasDocuments: {count: 0}
  - it: is off there when somebody else gives the permissions, as it needs one
    template: templates/journal/store.yaml
    set: {rbac.create: false}
    kubernetesProvider: *volumes
    asserts:
      - hasDocuments: {count: 0}
  - it: is off there when a database has it
    template: templates/journal/store.yaml
    set: {journal.secret: journal}
    kubernetesProvider: *volumes
    asserts:
      - hasDocuments: {count: 0}
  - it: is off there when a flag of the operator names another place
    template: templates/journal/store.yaml
    set: {operator.extraArgs: [--journal=/data/journal.db]}
    kubernetesProvider: *volumes
    asserts:
      - hasDocuments: {count: 0}
  - it: is off there when the environment of the operator names another place
    template: templates/journal/store.yaml
    set: {operator.extraEnv: [{name: MEZZO_JOURNAL, value: /data/journal.db}]}
    kubernetesProvider: *volumes
    asserts:
      - hasDocuments: {count: 0}
  - it: is not begun by an upgrade
    template: templates/journal/store.yaml
    release: {upgrade: true}
    kubernetesProvider: *volumes
    asserts:
      - hasDocuments: {count: 0}
  - it: stays through an upgrade, whatever became of the storage class
    template: templates/journal/store.yaml
    release: {upgrade: true}
    kubernetesProvider:
      scheme: *kinds
      objects:
        - apiVersion: v1
          kind: ServiceAccount
          metadata: {name: mezzo-journal, namespace: mezzo-system}
    documentSelector: {path: kind, value: PersistentVolumeClaim}
    asserts:
      - equal: {path: 'metadata.annotations["helm.sh/resource-policy"]', value: keep}
  - it: is off where somebody has to make the volumes
    template: templates/journal/store.yaml
    kubernetesProvider: &byHand
      scheme: *kinds
      objects:
        - apiVersion: storage.k8s.io/v1
          kind: StorageClass
          metadata: {name: local, annotations: {storageclass.kubernetes.io/is-default-class: 'true'}}
          provisioner: kubernetes.io/no-provisioner
    asserts:
      - hasDocuments: {count: 0}
  - it: is on there when a class is named
    template: templates/journal/store.yaml
    set: {journal.store.storageClassName: local}
    kubernetesProvider: *byHand
    documentSelector: {path: kind, value: PersistentVolumeClaim}
    asserts:
      - equal: {path: spec.storageClassName, value: local}
  - it: is mentioned after an install, with how to have one
    template: templates/NOTES.txt
    asserts:
      - matchRegexRaw: {pattern: 'No journal is kept: .* set journal\.store\.enabled=true; .* journal\.secret\.'}
  - it: is mentioned after an install, with its claim
    template: templates/NOTES.txt
    kubernetesProvider: *volumes
    asserts:
      - matchRegexRaw: {pattern: 'is kept on the volume of the claim mezzo-journal\.'}
  - it: runs where the operator may run
    template: templates/journal/store.yaml
    set:
      journal.store.enabled: true
      operator: {tolerations: [{key: platform, operator: Exists}], nodeSelector: {kubernetes.io/os: linux}}
    documentSelector: {path: kind, value: StatefulSet}
    asserts:
      - equal: {path: 'spec.template.spec.tolerations[0].key', value: platform}
      - equal: {path: 'spec.template.spec.nodeSelector["kubernetes.io/os"]', value: linux}
  - it: is one Pod that runs restricted and has its file on a volume
    template: templates/journal/store.yaml
    set: {journal.store.enabled: true}
    documentSelector: {path: kind, value: StatefulSet}
    asserts:
      - equal: {path: spec.replicas, value: 1}
      - contains:
          path: 'spec.template.spec.containers[0].args'
          content: system:serviceaccount:mezzo-system:mezzo-operator
      - contains: {path: 'spec.template.spec.containers[0].args', content: 10Gi}
      - contains:
          path: 'spec.template.spec.containers[0].env'
          content: {name: MEZZO_JOURNAL, value: /var/lib/mezzo/journal.db}
      - contains:
          path: 'spec.template.spec.containers[0].env'
          content: {name: MEZZO_JOURNAL_VOLUME, value: 10Gi}
      - contains: {path: spec.template.spec.volumes, content: {name: journal, persistentVolumeClaim: {claimName: mezzo-journal}}}
      - equal: {path: spec.template.spec.securityContext.runAsNonRoot, value: true}
      - equal: {path: 'spec.template.spec.containers[0].securityContext.readOnlyRootFilesystem', value: true}
      - equal: {path: 'spec.template.spec.containers[0].livenessProbe.httpGet.scheme', value: HTTP}
  - it: keeps the volume when the release goes
    template: templates/journal/store.yaml
    set: {journal.store: {enabled: true, size: 20Gi, storageClassName: fast}}
    documentSelector: {path: kind, value: PersistentVolumeClaim}
    asserts:
      - equal: {path: 'metadata.annotations["helm.sh/resource-policy"]', value: keep}
      - equal: {path: spec.resources.requests.storage, value: 20Gi}
      - equal: {path: spec.storageClassName, value: fast}
  - it: keeps the size of a claim that exists
    template: templates/journal/store.yaml
    set: {journal.store.enabled: true}
    kubernetesProvider: &claim
      scheme: *kinds
      objects:
        - apiVersion: v1
          kind: PersistentVolumeClaim
          metadata: {name: mezzo-journal, namespace: mezzo-system}
          spec: {resources: {requests: {storage: 20Gi}}}
    documentSelector: {path: kind, value: PersistentVolumeClaim}
    asserts:
      - equal: {path: spec.resources.requests.storage, value: 20Gi}
  - it: gives a claim that exists the size that a value names
    template: templates/journal/store.yaml
    set: {journal.store: {enabled: true, size: 30Gi}}
    kubernetesProvider: *claim
    documentSelector: {path: kind, value: PersistentVolumeClaim}
    asserts:
      - equal: {path: spec.resources.requests.storage, value: 30Gi}
  - it: may review tokens and nothing else
    template: templates/journal/store.yaml
    set: {journal.store.enabled: true}
    documentSelector: {path: kind, value: ClusterRole}
    asserts:
      - equal:
          path: rules
          value: [{apiGroups: [authentication.k8s.io], resources: [tokenreviews], verbs: [create]}]
  - it: is used by the operators, with a token for it alone
    template: templates/operator/deployment.yaml
    set: {journal: {store: {enabled: true}, days: 90}}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].args', content: 'https://mezzo-journal.mezzo-system:8443'}
      - contains: {path: 'spec.template.spec.containers[0].args', content: '90'}
      - contains:
          path: spec.template.spec.volumes
          content:
            name: journal-token
            projected: {sources: [{serviceAccountToken: {path: token, audience: mezzo-journal, expirationSeconds: 3600}}]}
  - it: has an address where there are no names
    template: templates/operator/deployment.yaml
    set: {journal.store: {enabled: true, clusterIP: 10.0.0.9}}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].args', content: 'https://10.0.0.9:8443'}
  - it: serves TLS where the operator does
    template: templates/journal/store.yaml
    set: {journal.store.enabled: true, tls: {enabled: true, secretName: mezzo-cert}}
    documentSelector: {path: kind, value: StatefulSet}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].args', content: --tls-dir}
      - equal: {path: 'spec.template.spec.containers[0].livenessProbe.httpGet.scheme', value: HTTPS}
  - it: is checked by the operators, with the name of their own certificate, when it serves TLS
    template: templates/operator/deployment.yaml
    set: {journal.store.enabled: true, tls: {enabled: true, secretName: mezzo-cert}}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].args', content: 'https://mezzo-journal.mezzo-system:8080'}
      - contains: {path: 'spec.template.spec.containers[0].args', content: mezzo.mezzo-system}
      - contains: {path: 'spec.template.spec.containers[0].args', content: /etc/mezzo/tls/ca.crt}
  - it: is reached by the operators only
    template: templates/policy/networkpolicy.yaml
    set: {journal.store.enabled: true, networkPolicy.enabled: true}
    documentSelector: {path: metadata.name, value: mezzo-journal}
    asserts:
      - lengthEqual: {path: 'spec.ingress[0].from', count: 1}
      - equal:
          path: 'spec.ingress[0].from[0].podSelector.matchLabels["app.kubernetes.io/component"]'
          value: operator
  - it: reaches the database into which it is copied
    template: templates/policy/networkpolicy.yaml
    set: {journal: {store: {enabled: true}, port: 6432}, networkPolicy.enabled: true}
    documentSelector: {path: metadata.name, value: mezzo-journal}
    asserts:
      - equal: {path: 'spec.egress[1].ports', value: [{port: 443}, {port: 6443}, {port: 6432}]}
  - it: is reached by the operators through their own policy
    template: templates/policy/networkpolicy.yaml
    set: {journal.store.enabled: true, networkPolicy.enabled: true}
    documentIndex: 0
    asserts:
      - equal: {path: 'spec.egress[2].ports', value: [{port: 8080}, {port: 8443}]}
  - it: is in one place
    template: templates/operator/deployment.yaml
    set: {journal: {store: {enabled: true}, secret: journal}}
    asserts:
      - failedTemplate: {errorPattern: journal.secret and journal.store.enabled are both set}
