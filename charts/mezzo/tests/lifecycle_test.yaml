suite: uninstall, helm test and the rest
release: {name: mezzo, namespace: mezzo-system}
tests:
  - it: lets tasks run on while the CRDs are kept
    template: templates/uninstall/job.yaml
    documentSelector: {path: kind, value: Job}
    asserts:
      - equal: {path: 'metadata.annotations["helm.sh/hook"]', value: post-delete}
      - equal:
          path: 'spec.template.spec.containers[0].args'
          value:
            - --namespace
            - mezzo-system
            - --deployment
            - mezzo-operator
            - --tasks
            - keep
            - --stop-timeout-seconds
            - '120'
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: MEZZO_UNINSTALL_JOB, value: mezzo-uninstall}}
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: MEZZO_UNINSTALL_JOB_SECONDS, value: '300'}}
      - contains:
          path: 'spec.template.spec.containers[0].env'
          content:
            name: MEZZO_OPERATOR_PODS
            value: app.kubernetes.io/name=mezzo,app.kubernetes.io/instance=mezzo,app.kubernetes.io/component=operator
  - it: stops tasks when the CRDs go
    template: templates/uninstall/job.yaml
    set: {crds.keep: false}
    documentSelector: {path: kind, value: Job}
    asserts:
      - equal: {path: 'metadata.annotations["helm.sh/hook"]', value: pre-delete}
      - contains: {path: 'spec.template.spec.containers[0].args', content: stop}
  - it: lets tasks run on when the CRDs are not its own
    template: templates/uninstall/job.yaml
    set: {crds.enabled: false, crds.keep: false}
    documentSelector: {path: kind, value: Job}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].args', content: keep}
  - it: stops tasks with uninstall.tasks=stop, in its own namespaces
    template: templates/uninstall/job.yaml
    set: {uninstall.tasks: stop, operator.watchNamespaces: [web, batch]}
    documentSelector: {path: kind, value: Job}
    asserts:
      - equal: {path: 'metadata.annotations["helm.sh/hook"]', value: pre-delete}
      - contains: {path: 'spec.template.spec.containers[0].args', content: stop}
      - contains: {path: 'spec.template.spec.containers[0].args', content: 'web,batch'}
  - it: says first that the default image is in no public registry, and how to name another
    template: templates/NOTES.txt
    asserts:
      - matchRegexRaw: {pattern: 'No public registry has the image mezzo:\d'}
      - matchRegexRaw:
          pattern: '\n  image: \{repository: \S+/mezzo\}\n\n  helm upgrade mezzo charts/mezzo -n mezzo-system -f mezzo\.yaml\n\nThe chart of Mezzo \d'
  - it: says nothing about the image once its registry is named
    template: templates/NOTES.txt
    set: {image.registry: registry.example}
    asserts:
      - notMatchRegexRaw: {pattern: public registry}
  - it: says nothing about the image once its repository is another
    template: templates/NOTES.txt
    set: {image.repository: registry.example/mezzo}
    asserts:
      - notMatchRegexRaw: {pattern: public registry}
  - it: says how to install again, and what an uninstall deletes
    template: templates/NOTES.txt
    asserts:
      - matchRegexRaw: {pattern: Uninstalling keeps all Mezzo objects}
      - matchRegexRaw: {pattern: --take-ownership}
      - notMatchRegexRaw: {pattern: --no-hooks}
  - it: says that an uninstall deletes jobs
    template: templates/NOTES.txt
    set: {uninstall.tasks: stop, operator.watchNamespaces: [web, batch]}
    asserts:
      - matchRegexRaw: {pattern: 'Uninstalling DELETES all jobs and frameworks in web, batch\.'}
      - matchRegexRaw: {pattern: 'If its image cannot be pulled: helm uninstall --no-hooks'}
  - it: warns that without replicas nothing is scheduled
    template: templates/NOTES.txt
    set: {operator.replicas: 0}
    asserts:
      - matchRegexRaw: {pattern: 'operator.replicas is 0'}
  - it: runs every hook object before the Job and removes it after
    template: templates/uninstall/job.yaml
    documentSelector: {path: kind, value: ClusterRole}
    asserts:
      - equal: {path: 'metadata.annotations["helm.sh/hook-weight"]', value: '-1'}
      - equal: {path: 'metadata.annotations["helm.sh/hook-delete-policy"]', value: 'before-hook-creation,hook-succeeded'}
  - it: tests through the release's Service
    template: templates/tests/ready.yaml
    documentSelector: {path: kind, value: Pod}
    asserts:
      - equal: {path: 'metadata.annotations["helm.sh/hook"]', value: test}
      - contains: {path: 'spec.containers[0].env', content: {name: OPERATOR_URL, value: 'https://mezzo.mezzo-system:8443'}}
      - matchRegex: {path: 'spec.containers[0].args[0]', pattern: /readyz}
      - notMatchRegex: {path: 'spec.containers[0].args[0]', pattern: '\$\('}
  - it: protects two replicas from being drained at once
    template: templates/operator/poddisruptionbudget.yaml
    asserts:
      - equal: {path: spec.maxUnavailable, value: 1}
  - it: does not block the drain of a single replica
    template: templates/operator/poddisruptionbudget.yaml
    set: {operator.replicas: 1}
    asserts:
      - hasDocuments: {count: 0}
  - it: renders further objects as templates
    template: templates/extraobjects.yaml
    set:
      extraObjects: [{apiVersion: v1, kind: ConfigMap, metadata: {name: '{{ .Release.Name }}-extra'}}]
    asserts:
      - equal: {path: metadata.name, value: mezzo-extra}
  - it: puts common labels on objects
    template: templates/operator/service.yaml
    set: {commonLabels: {team: platform}}
    asserts:
      - equal: {path: metadata.labels.team, value: platform}
  - it: refuses a misspelt value
    template: templates/operator/service.yaml
    set: {operator.replica: 3}
    asserts:
      - failedTemplate: {errorPattern: additional properties 'replica' not allowed}
