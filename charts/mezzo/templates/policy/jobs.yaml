{{- if .Values.admissionPolicy.enabled }}
{{- $cluster := include "mezzo.clusterName" . -}}
{{- $mayCreatePods := "authorizer.group('').resource('pods').namespace(request.namespace).check('create').allowed()" -}}
{{- $claims := "authorizer.group('').resource('persistentvolumeclaims').namespace(request.namespace)" -}}
# A job or a framework gives its author no permission that a Pod or Service of theirs would not have. The operator, which creates the AdhocJobs
# of CronJobs, may create Pods.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $cluster }}-jobs
  labels:
    {{- include "mezzo.labels" (dict "root" . "component" "operator") | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [mezzo.dev]
        apiVersions: ["*"]
        operations: [CREATE, UPDATE]
        resources: [servicejobs, adhocjobs, cronjobs, frameworks]
  variables:
    - name: spec
      expression: "object.?spec.?jobTemplate.?spec.orValue(object.?spec.orValue({}))"
    # Parameters become environment variables beside those of the template, and so do the defaults that a CronJob declares.
    - name: isUnchanged
      expression: >-
        oldObject != null && [oldObject.?spec.?jobTemplate.?spec.orValue(oldObject.?spec.orValue({}))].all(former,
        former.?template == variables.spec.?template && former.?podTemplate == variables.spec.?podTemplate &&
        former.?parameters == variables.spec.?parameters) &&
        oldObject.?spec.?parameters == object.?spec.?parameters
    - name: readsObjects
      expression: >-
        variables.spec.?template.?env.orValue([]).exists(e, has(e.valueFrom)) ||
        variables.spec.?template.?envFrom.orValue([]).size() > 0 ||
        variables.spec.?template.?imagePullSecrets.orValue([]).size() > 0 ||
        variables.spec.?template.?volumes.orValue([]).exists(v, !has(v.emptyDir))
    - name: isExposed
      expression: "variables.spec.?discovery.?type.orValue('ClusterIP') != 'ClusterIP'"
    # Without a list of ports, an exposed Service also exposes every port that is added to the template.
    - name: isServiceUnchanged
      expression: >-
        oldObject != null && [oldObject.?spec.orValue({})].all(former,
        former.?discovery == variables.spec.?discovery &&
        (!variables.isExposed || has(former.discovery.port) || has(former.discovery.ports) || variables.isUnchanged ||
        former.?template.?ports == variables.spec.?template.?ports &&
        former.?podTemplate.?spec.?containers.orValue([]).map(c, c.?ports.orValue([])) ==
        variables.spec.?podTemplate.?spec.?containers.orValue([]).map(c, c.?ports.orValue([])) &&
        former.?podTemplate.?spec.?initContainers.orValue([]).map(c, c.?ports.orValue([])) ==
        variables.spec.?podTemplate.?spec.?initContainers.orValue([]).map(c, c.?ports.orValue([]))))
    - name: hasClaims
      expression: variables.spec.?volumeClaimTemplates.orValue([]).size() > 0
    - name: deletesClaims
      expression: >-
        variables.hasClaims &&
        (variables.spec.?persistentVolumeClaimRetentionPolicy.?whenDeleted.orValue('') == 'Delete' &&
        (oldObject == null || oldObject.spec.?persistentVolumeClaimRetentionPolicy.?whenDeleted.orValue('') != 'Delete') ||
        variables.spec.?persistentVolumeClaimRetentionPolicy.?whenScaled.orValue('') == 'Delete' &&
        (oldObject == null || oldObject.spec.?persistentVolumeClaimRetentionPolicy.?whenScaled.orValue('') != 'Delete'))
  validations:
    # The operator creates and expands the claims, and mounts existing claims of the same names.
    - expression: >-
        !variables.hasClaims ||
        (oldObject != null && oldObject.spec.?volumeClaimTemplates == variables.spec.?volumeClaimTemplates) ||
        ({{ $mayCreatePods }} && {{ $claims }}.check('create').allowed())
      reason: Forbidden
      messageExpression: >-
        'volumeClaimTemplates take the permissions to create pods and persistentvolumeclaims: ' +
        request.userInfo.username + ' does not have both in namespace ' + request.namespace
    - expression: >-
        !variables.deletesClaims || {{ $claims }}.check('delete').allowed()
      reason: Forbidden
      messageExpression: >-
        'Delete in persistentVolumeClaimRetentionPolicy takes the permission to delete persistentvolumeclaims: ' +
        request.userInfo.username + ' does not have it in namespace ' + request.namespace
    - expression: >-
        !variables.spec.?discovery.?enabled.orValue(false) ||
        (!variables.isExposed && variables.spec.?discovery.?annotations.orValue({}).size() == 0) ||
        variables.isServiceUnchanged ||
        authorizer.group('').resource('services').namespace(request.namespace).check('create').allowed()
      reason: Forbidden
      messageExpression: >-
        'spec.discovery with annotations or with the type NodePort or LoadBalancer takes the permission to create services: ' +
        request.userInfo.username + ' does not have it in namespace ' + request.namespace
    - expression: >-
        !variables.readsObjects || variables.isUnchanged ||
        {{ $mayCreatePods }}
      reason: Forbidden
      messageExpression: >-
        'the template reads secrets, config maps or claims, which takes the permission to create pods: ' +
        request.userInfo.username + ' does not have it in namespace ' + request.namespace
    - expression: >-
        !has(variables.spec.podTemplate) || variables.isUnchanged ||
        {{ $mayCreatePods }}
      reason: Forbidden
      messageExpression: >-
        'a podTemplate takes the permission to create pods: ' +
        request.userInfo.username + ' does not have it in namespace ' + request.namespace
    # The templates of a Framework take the defaults in its podTemplate, and its principal chooses their commands.
    - expression: >-
        !has(variables.spec.templates) ||
        (variables.isUnchanged && oldObject.spec.?templates == variables.spec.?templates &&
        oldObject.spec.?principal == variables.spec.?principal) ||
        {{ $mayCreatePods }}
      reason: Forbidden
      messageExpression: >-
        'templates and their principal take the permission to create pods: ' +
        request.userInfo.username + ' does not have it in namespace ' + request.namespace
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $cluster }}-jobs
  labels:
    {{- include "mezzo.labels" (dict "root" . "component" "operator") | nindent 4 }}
spec:
  policyName: {{ $cluster }}-jobs
  validationActions: [Deny]
---
# A rollback runs the template in a ControllerRevision of the job.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $cluster }}-job-revisions
  labels:
    {{- include "mezzo.labels" (dict "root" . "component" "operator") | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [apps]
        apiVersions: ["*"]
        operations: [CREATE, UPDATE]
        resources: [controllerrevisions]
  matchConditions:
    - name: becomes-that-of-a-job
      expression: >-
        ['mezzo.dev/job-uid', 'mezzo.dev/template-hash'].exists(l, l in object.metadata.?labels.orValue({})) &&
        (oldObject == null || oldObject.metadata.?labels != object.metadata.?labels)
  validations:
    - expression: {{ $mayCreatePods }}
      reason: Forbidden
      messageExpression: >-
        'a template of a job takes the permission to create pods: ' +
        request.userInfo.username + ' does not have it in namespace ' + request.namespace
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $cluster }}-job-revisions
  labels:
    {{- include "mezzo.labels" (dict "root" . "component" "operator") | nindent 4 }}
spec:
  policyName: {{ $cluster }}-job-revisions
  validationActions: [Deny]
{{- end }}
