suite: operator Deployment
templates:
  - templates/operator/deployment.yaml
release: {name: mezzo, namespace: mezzo-system}
capabilities: {majorVersion: 1, minorVersion: 36}
tests:
  - it: runs restricted, as two replicas that elect a leader
    asserts:
      - equal: {path: spec.replicas, value: 2}
      - contains: {path: 'spec.template.spec.containers[0].args', content: --fetcher-image}
      - equal: {path: spec.template.spec.securityContext.runAsNonRoot, value: true}
      - equal: {path: spec.template.spec.securityContext.seccompProfile.type, value: RuntimeDefault}
      - equal: {path: 'spec.template.spec.containers[0].securityContext.readOnlyRootFilesystem', value: true}
      - equal: {path: 'spec.template.spec.containers[0].securityContext.allowPrivilegeEscalation', value: false}
      - equal: {path: 'spec.template.spec.containers[0].securityContext.capabilities.drop', value: [ALL]}
      - notExists: {path: spec.template.spec.hostNetwork}
      - notExists: {path: spec.template.spec.hostPID}
  - it: is probed for life and readiness on the port of probes and metrics
    asserts:
      - equal: {path: 'spec.template.spec.containers[0].livenessProbe.httpGet', value: {path: /livez, port: metrics}}
      - equal: {path: 'spec.template.spec.containers[0].readinessProbe.httpGet', value: {path: /readyz, port: metrics}}
      - contains: {path: 'spec.template.spec.containers[0].ports', content: {name: http, containerPort: 8080}}
      - contains: {path: 'spec.template.spec.containers[0].ports', content: {name: metrics, containerPort: 8081}}
  - it: counts a new replica as available only after the kubelet would have noticed that it does not lead
    set: {operator.readinessProbe: {periodSeconds: 10, failureThreshold: 4}}
    asserts:
      - equal: {path: spec.minReadySeconds, value: 65}
  - it: keeps the replicas of one revision apart, if there are nodes for that
    asserts:
      - equal:
          path: 'spec.template.spec.affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution[0].podAffinityTerm.matchLabelKeys'
          value: [pod-template-hash]
      - notExists: {path: spec.template.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution}
  - it: starts without the Secrets that it mounts
    set: {guests.gate: webhook, operator.basicAuthSecret: users}
    asserts:
      - contains: {path: spec.template.spec.volumes, content: {name: webhook, secret: {secretName: mezzo-webhook, optional: true}}}
      - contains: {path: spec.template.spec.volumes, content: {name: basic, secret: {secretName: users, optional: true}}}
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: MEZZO_WEBHOOK_SECRET, value: mezzo-webhook}}
  - it: leaves the webhook's Secret to cert-manager
    set: {guests.gate: webhook, guests.webhook.certManager: true}
    asserts:
      - notContains: {path: 'spec.template.spec.containers[0].env', content: {name: MEZZO_WEBHOOK_SECRET}, any: true}
  - it: fetches files of frameworks with an image from a private registry
    set: {operator.fetcherPullSecrets: [own, other]}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].args', content: --fetcher-pull-secrets}
      - contains: {path: 'spec.template.spec.containers[0].args', content: 'own,other'}
  - it: asks no address about updates unless it is listed
    asserts:
      - notContains: {path: 'spec.template.spec.containers[0].args', content: --update-webhooks}
  - it: passes the resources of device classes, and the resources excluded from shares
    set: {operator.deviceResources: {fpga: example.com/fpga, gpu: gpus}, operator.fairnessExclude: [gpus, disk]}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].args', content: 'fpga=example.com/fpga,gpu=gpus'}
      - contains: {path: 'spec.template.spec.containers[0].args', content: 'gpus,disk'}
  - it: passes the kinds whose Pods form gangs
    set: {guests.gangsOf: [JobSet, RayCluster]}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].args', content: --gangs-of}
      - contains: {path: 'spec.template.spec.containers[0].args', content: 'JobSet,RayCluster'}
  - it: asks those that are listed
    set: {operator.updateWebhooks: ['https://gate.example.com/web', 'http://checks.ops:8080']}
    asserts:
      - contains:
          path: 'spec.template.spec.containers[0].args'
          content: 'https://gate.example.com/web,http://checks.ops:8080'
  - it: gives those of a tier the class that is named for it
    set: {operator.priorityClasses: {revocable: low, production: high}}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: MEZZO_PRIORITY_CLASSES, value: 'production=high,revocable=low'}}
  - it: takes the tag from the chart, a registry, and a digest before the tag
    chart: {appVersion: 1.2.3}
    asserts:
      - equal: {path: 'spec.template.spec.containers[0].image', value: 'mezzo:1.2.3'}
  - it: puts the registry before the repository
    set: {image.registry: registry.example, image.repository: team/mezzo, image.tag: v2}
    asserts:
      - equal: {path: 'spec.template.spec.containers[0].image', value: 'registry.example/team/mezzo:v2'}
  - it: pins a digest
    set: {image.tag: v2, image.digest: 'sha256:0123456789012345678901234567890123456789012345678901234567890123'}
    asserts:
      - equal:
          path: 'spec.template.spec.containers[0].image'
          value: mezzo@sha256:0123456789012345678901234567890123456789012345678901234567890123
  - it: calls the API server at the address of apiServer
    set: {apiServer.host: 192.0.2.7, apiServer.port: 6443}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: KUBERNETES_SERVICE_HOST, value: 192.0.2.7}}
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: KUBERNETES_SERVICE_PORT, value: '6443'}}
  - it: leaves the address to the kubelet by default
    asserts:
      - notContains: {path: 'spec.template.spec.containers[0].env', any: true, content: {name: KUBERNETES_SERVICE_HOST}}
  - it: does not reclaim by default
    asserts:
      - notContains: {path: 'spec.template.spec.containers[0].args', content: --reclaim}
  - it: passes the reclaim policy and its times as whole numbers, including zero
    set: {operator.sharing: {reclaim: FairShare, afterSeconds: 0, minRunSeconds: 2592000}}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].args', content: FairShare}
      - contains: {path: 'spec.template.spec.containers[0].args', content: '0'}
      - contains: {path: 'spec.template.spec.containers[0].args', content: '2592000'}
  - it: passes no half-life by default
    asserts:
      - notContains: {path: 'spec.template.spec.containers[0].args', content: --half-life-seconds}
  - it: passes the half-life as a whole number although reclaim is off
    set: {operator.sharing.halfLifeSeconds: 7776000}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].args', content: --half-life-seconds}
      - contains: {path: 'spec.template.spec.containers[0].args', content: '7776000'}
  - it: moves no tasks by default
    asserts:
      - notContains: {path: 'spec.template.spec.containers[0].args', content: --move}
  - it: passes the wait before a move although reclaim is off
    set: {operator.sharing: {move: true, afterSeconds: 77}}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].args', content: --move}
      - contains: {path: 'spec.template.spec.containers[0].args', content: '77'}
  - it: takes further flags and environment
    set:
      operator.extraArgs: [--placement, bind]
      operator.extraEnv: [{name: X, value: y}]
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].args', content: --placement}
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: X, value: y}}
  - it: prefers different nodes unless affinity is set
    asserts:
      - exists: {path: spec.template.spec.affinity.podAntiAffinity}
      - equal: {path: 'spec.template.spec.topologySpreadConstraints[0].whenUnsatisfiable', value: ScheduleAnyway}
  - it: obeys its own affinity
    set: {operator.affinity: {nodeAffinity: {}}}
    asserts:
      - notExists: {path: spec.template.spec.affinity.podAntiAffinity}
  - it: sets hostUsers only when asked
    asserts:
      - notExists: {path: spec.template.spec.hostUsers}
  - it: runs in a user namespace
    set: {operator.hostUsers: false}
    asserts:
      - equal: {path: spec.template.spec.hostUsers, value: false}
  - it: knows the account of its agents
    set: {agent.serviceAccount.name: node-reader}
    asserts:
      - contains:
          path: 'spec.template.spec.containers[0].args'
          content: system:serviceaccount:mezzo-system:node-reader
  - it: impersonates only when it may
    asserts:
      - notContains: {path: 'spec.template.spec.containers[0].args', content: --impersonate}
  - it: impersonates when it may
    set: {rbac.impersonate.enabled: true}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].args', content: --impersonate}
  - it: mounts the passwords of HTTP Basic
    set: {operator.basicAuthSecret: logins}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].args', content: /etc/mezzo/basic}
      - contains: {path: spec.template.spec.volumes, content: {name: basic, secret: {secretName: logins, optional: true}}}
  - it: keeps no journal by default
    asserts:
      - notContains: {path: 'spec.template.spec.containers[0].args', content: --journal-days}
  - it: has the place of the journal from a secret
    set: {journal: {secret: journal, days: 90}}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].args', content: '90'}
      - contains:
          path: 'spec.template.spec.containers[0].env'
          content: {name: MEZZO_JOURNAL, valueFrom: {secretKeyRef: {name: journal, key: url}}}
  - it: passes on the port of agents when they serve old clients
    set: {agent.mesosApi: {enabled: true, port: 15051}}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].args', content: --agent-mesos-port}
      - contains: {path: 'spec.template.spec.containers[0].args', content: '15051'}
  - it: bounds what callers may use up
    set: {operator.limits: {max-streams: 500, stream-records: 1000000}}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].args', content: --max-streams}
      - contains: {path: 'spec.template.spec.containers[0].args', content: '500'}
      - contains: {path: 'spec.template.spec.containers[0].args', content: '1000000'}
  - it: lets the operator restore the Secret of the webhook beside a gate policy
    release: {name: mezzo, namespace: mezzo-system, upgrade: true}
    capabilities: {apiVersions: [admissionregistration.k8s.io/v1beta1/MutatingAdmissionPolicy]}
    kubernetesProvider:
      scheme:
        v1/Namespace: {gvr: {version: v1, resource: namespaces}, namespaced: false}
        v1/Secret: {gvr: {version: v1, resource: secrets}, namespaced: true}
      objects:
        - {apiVersion: v1, kind: Namespace, metadata: {name: kube-system}}
    asserts:
      - contains:
          path: spec.template.spec.containers[0].env
          content: {name: MEZZO_WEBHOOK_SECRET, value: mezzo-webhook}
