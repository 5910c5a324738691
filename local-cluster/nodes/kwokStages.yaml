# How kwok changes the simulated nodes and their Pods: for the operator, as a kubelet does.
# A Pod that is being deleted first becomes Failed and is then let go with grace period 0, as a kubelet
# does; a finalizer still holds it, and kwok never removes one.
# Each status names the uid of its Pod, as a kubelet's does: a late one would else end a successor of the same name.
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata:
  name: node-initialize
spec:
  resourceRef: { apiGroup: v1, kind: Node }
  selector:
    matchExpressions:
      - key: '.status.conditions.[] | select( .type == "Ready" ) | .status'
        operator: NotIn
        values: ['True']
  next:
    statusTemplate: |
      {{ $now := Now }}
      conditions:
      {{ range NodeConditions }}
      - lastHeartbeatTime: {{ $now | Quote }}
        lastTransitionTime: {{ $now | Quote }}
        message: {{ .message | Quote }}
        reason: {{ .reason | Quote }}
        status: {{ .status | Quote }}
        type: {{ .type | Quote }}
      {{ end }}
      addresses:
      {{ with NodeName }}
      - address: {{ . | Quote }}
        type: Hostname
      {{ end }}
      allocatable:
      {{ YAML .status.allocatable 1 }}
      capacity:
      {{ YAML .status.capacity 1 }}
      nodeInfo:
        architecture: amd64
        bootID: ""
        containerRuntimeVersion: kwok
        kernelVersion: kwok
        kubeProxyVersion: ""
        kubeletVersion: kwok
        machineID: ""
        operatingSystem: linux
        osImage: ""
        systemUUID: ""
      phase: Running
---
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata:
  name: pod-ready
spec:
  resourceRef: { apiGroup: v1, kind: Pod }
  selector:
    matchExpressions:
      - { key: .metadata.deletionTimestamp, operator: DoesNotExist }
      - { key: .status.phase, operator: In, values: [Pending] }
      # A test plays the kubelet of a broken node for such a Pod.
      - { key: '.metadata.annotations["sim.mezzo.dev/never-starts-on"] == .spec.nodeName', operator: NotIn, values: ['true'] }
  next:
    patches:
      - subresource: status
        template: |
          {{ $now := Now }}
          {{ $root := . }}
          metadata:
            uid: {{ .metadata.uid | Quote }}
          status:
            conditions:
            {{ range $type := list "PodReadyToStartContainers" "Initialized" "Ready" "ContainersReady" }}
            - lastTransitionTime: {{ $now | Quote }}
              status: "True"
              type: {{ $type }}
            {{ end }}
            - lastTransitionTime: {{ $now | Quote }}
              status: "True"
              type: PodScheduled
            {{ range .spec.readinessGates }}
            - lastTransitionTime: {{ $now | Quote }}
              status: "True"
              type: {{ .conditionType | Quote }}
            {{ end }}
            containerStatuses:
            {{ range .spec.containers }}
            - image: {{ .image | Quote }}
              imageID: ""
              containerID: {{ printf "kwok://%s-%s" $root.metadata.uid .name | Quote }}
              name: {{ .name | Quote }}
              ready: true
              started: true
              restartCount: 0
              state:
                running:
                  startedAt: {{ $now | Quote }}
            {{ end }}
            {{ $podIPs := PodIPsWith .spec.nodeName ( or .spec.hostNetwork false ) ( or .metadata.uid "" ) ( or .metadata.name "" ) ( or .metadata.namespace "" ) }}
            {{ with $podIPs }}
            podIP: {{ index . 0 | Quote }}
            podIPs:
            {{ range . }}
            - ip: {{ . | Quote }}
            {{ end }}
            {{ end }}
            phase: Running
            startTime: {{ $now | Quote }}
---
# A bounded task ends well: after five seconds, or after `mezzo.dev/fake-run` (for example 30s).
# An AdhocJob may not set that annotation, so it sets the environment variable FAKE_RUN instead.
# A framework's task whose command ends with `sleep N` ends after N seconds, as in the sandbox.
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata:
  name: pod-complete
spec:
  resourceRef: { apiGroup: v1, kind: Pod }
  selector:
    matchExpressions:
      - { key: .metadata.deletionTimestamp, operator: DoesNotExist }
      - { key: .status.phase, operator: In, values: [Running] }
      - key: '(.metadata.annotations["mezzo.dev/fake-run"] // .metadata.labels["mezzo.dev/volume"] // (.metadata.labels["mezzo.dev/job-kind"] | select( . == "AdhocJob" )) // (select( .metadata.labels["mezzo.dev/framework"] // "mezzo-jobs" | . != "mezzo-jobs" ) | .spec.containers[0] | [.command[]?, .args[]?] | join(" ") | capture("\\bsleep (?<n>[0-9]+([.][0-9]+)?)$") | .n + "s"))'
        operator: Exists
  delay:
    durationMilliseconds: 5000
    durationFrom:
      expressionFrom: '.metadata.annotations["mezzo.dev/fake-run"] // (.spec.containers[0].env[]? | select( .name == "FAKE_RUN" ) | .value) // (select( .metadata.labels["mezzo.dev/framework"] // "mezzo-jobs" | . != "mezzo-jobs" ) | .spec.containers[0] | [.command[]?, .args[]?] | join(" ") | capture("\\bsleep (?<n>[0-9]+([.][0-9]+)?)$") | .n + "s")'
  next:
    patches:
      - subresource: status
        template: |
          {{ $now := Now }}
          {{ $root := . }}
          metadata:
            uid: {{ .metadata.uid | Quote }}
          status:
            conditions:
            {{ range $type := list "Ready" "ContainersReady" }}
            - lastTransitionTime: {{ $now | Quote }}
              reason: PodCompleted
              status: "False"
              type: {{ $type }}
            {{ end }}
            containerStatuses:
            {{ range $index, $item := .spec.containers }}
            {{ $origin := index $root.status.containerStatuses $index }}
            - image: {{ $item.image | Quote }}
              imageID: ""
              containerID: {{ printf "kwok://%s-%s" $root.metadata.uid $item.name | Quote }}
              name: {{ $item.name | Quote }}
              ready: false
              started: false
              restartCount: 0
              state:
                terminated:
                  exitCode: 0
                  finishedAt: {{ $now | Quote }}
                  reason: Completed
                  startedAt: {{ $origin.state.running.startedAt | Quote }}
            {{ end }}
            phase: Succeeded
---
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata:
  name: pod-terminate
spec:
  resourceRef: { apiGroup: v1, kind: Pod }
  selector:
    matchExpressions:
      - { key: .metadata.deletionTimestamp, operator: Exists }
      - { key: .status.phase, operator: In, values: [Pending, Running] }
  # Its program ends at once, or only after `mezzo.dev/fake-stop` (for example 30s).
  # kwok acts on each version of a Pod that it receives; of those within one delay it uses the last.
  delay:
    durationMilliseconds: 100
    durationFrom:
      expressionFrom: '.metadata.annotations["mezzo.dev/fake-stop"]'
  next:
    patches:
      - subresource: status
        template: |
          {{ $now := Now }}
          {{ $root := . }}
          metadata:
            uid: {{ .metadata.uid | Quote }}
          status:
            conditions:
            {{ range $type := list "Ready" "ContainersReady" }}
            - lastTransitionTime: {{ $now | Quote }}
              reason: PodFailed
              status: "False"
              type: {{ $type }}
            {{ end }}
            containerStatuses:
            {{ range .spec.containers }}
            - image: {{ .image | Quote }}
              imageID: ""
              containerID: {{ printf "kwok://%s-%s" $root.metadata.uid .name | Quote }}
              name: {{ .name | Quote }}
              ready: false
              started: false
              restartCount: 0
              state:
                terminated:
                  exitCode: 143
                  finishedAt: {{ $now | Quote }}
                  reason: Error
                  startedAt: {{ $now | Quote }}
            {{ end }}
            phase: Failed
---
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata:
  name: pod-delete
spec:
  resourceRef: { apiGroup: v1, kind: Pod }
  selector:
    matchExpressions:
      - { key: .metadata.deletionTimestamp, operator: Exists }
      - { key: .status.phase, operator: In, values: [Succeeded, Failed] }
      # Else a Pod would be deleted once more, after it has gone. kwok compares no number with a text, so jq does.
      - { key: '.metadata.deletionGracePeriodSeconds == 0', operator: NotIn, values: ['true'] }
  delay:
    durationMilliseconds: 500
  next:
    delete: true
