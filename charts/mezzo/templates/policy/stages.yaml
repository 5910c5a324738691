{{- if .Values.admissionPolicy.enabled }}
{{- $cluster := include "mezzo.clusterName" . -}}
{{- $stages := .Values.stages -}}
{{- $labels := include "mezzo.labels" (dict "root" . "component" "operator") -}}
{{- $operator := printf "system:serviceaccount:%s:%s" .Release.Namespace (include "mezzo.operator.serviceAccount" .) -}}
{{- $rbac := "authorizer.group('rbac.authorization.k8s.io')" -}}
# The author of a Stage needs the permissions for what the operator and the garbage collector then do.
# The cost limit of CEL allows two permission checks per expression.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $cluster }}-stages
  labels:
    {{- $labels | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [mezzo.dev]
        apiVersions: ["*"]
        operations: [CREATE, UPDATE, DELETE]
        resources: [stages]
  matchConditions:
    - name: not-the-operator
      expression: request.userInfo.username != '{{ $operator }}'
  variables:
    - name: stage
      expression: "object != null ? object : oldObject"
    - name: name
      expression: string(variables.stage.metadata.name)
    - name: user
      expression: request.userInfo.username
    - name: hasOwner
      expression: has(variables.stage.spec.owner)
    - name: createsNamespace
      expression: variables.hasOwner && oldObject == null
    - name: changesSpec
      expression: object != null && (oldObject == null || object.spec != oldObject.spec)
    - name: setsBase
      expression: object != null && has(object.spec.base) && (oldObject == null || object.spec.?base != oldObject.spec.?base)
  validations:
    {{- if not (include "mezzo.stages.createsNamespaces" $) }}
    - expression: "!variables.createsNamespace"
      reason: Forbidden
      message: >-
        this installation creates no namespaces for stages; use a namespace that exists: mezzo stage create NAMESPACE --existing
    {{- end }}
    # The API server does not serve stages/namespace, so this permission creates no namespace by itself.
    - expression: >-
        !variables.createsNamespace || authorizer.group('mezzo.dev').resource('stages').subresource('namespace').check('create').allowed() ||
        authorizer.group('').resource('namespaces').check('create').allowed()
      reason: Forbidden
      message: >-
        spec.owner takes the permission create on stages/namespace of mezzo.dev, or on namespaces;
        the ClusterRole {{ $cluster }}-stage-creator grants it
    - expression: >-
        !variables.createsNamespace ||
        {{ $rbac }}.resource('clusterroles').namespace(variables.name).name('{{ $stages.ownerRole }}').check('bind').allowed()
      reason: Forbidden
      message: >-
        spec.owner takes the permission to bind the ClusterRole {{ $stages.ownerRole }};
        the ClusterRole {{ $cluster }}-stage-creator grants it
    - expression: >-
        !variables.createsNamespace || object.spec.owner == variables.user ||
        {{ $rbac }}.resource('rolebindings').check('create').allowed()
      reason: Forbidden
      messageExpression: >-
        'spec.owner must be ' + variables.user + '; another owner takes the permission to create rolebindings in all namespaces'
    - expression: >-
        !variables.hasOwner || oldObject == null || oldObject.spec.owner == variables.user ||
        authorizer.group('').resource('namespaces').namespace(variables.name).name(variables.name).check('delete').allowed()
      reason: Forbidden
      messageExpression: >-
        variables.name + ' belongs to ' + string(oldObject.spec.owner) + '; other users need the permission to delete its namespace'
    - expression: >-
        !variables.hasOwner || object == null || (oldObject != null && object.spec.role == oldObject.spec.role) ||
        authorizer.group('mezzo.dev').resource('roles').name(object.spec.role).check('use').allowed()
      reason: Forbidden
      messageExpression: >-
        variables.user + ' may not charge a stage to role ' + string(object.spec.role) +
        '; that takes the permission use on roles.mezzo.dev, with the path as resource name'
    {{- range $resource := list "services" "configmaps" }}
    - expression: >-
        variables.hasOwner || !variables.changesSpec ||
        ['create', 'patch'].all(verb, authorizer.group('').resource('{{ $resource }}').namespace(variables.name).check(verb).allowed())
      reason: Forbidden
      messageExpression: >-
        'a stage in an existing namespace takes the permissions to create and patch {{ $resource }}: ' +
        variables.user + ' does not have both in namespace ' + variables.name
    {{- end }}
    # Any write can get the Stage deleted, by an expiry or an owner reference, and with it the copies. Its status names jobs.
    {{- range $group, $resources := dict "" (list "services" "configmaps" "secrets" "serviceaccounts") "mezzo.dev" (list "servicejobs" "cronjobs" "adhocjobs") }}
    {{- range $resource := $resources }}
    - expression: >-
        variables.hasOwner ||
        ['list', 'delete'].all(verb, authorizer.group('{{ $group }}').resource('{{ $resource }}').namespace(variables.name).check(verb).allowed())
      reason: Forbidden
      messageExpression: >-
        'a stage in an existing namespace takes the permissions to list and delete {{ $resource }}: ' +
        variables.user + ' does not have both in namespace ' + variables.name
    {{- end }}
    {{- end }}
    # The base's namespace shows all that the base inherits, so its own bases need no check.
    - expression: >-
        !variables.setsBase || (authorizer.group('').resource('services').namespace(object.spec.base).check('list').allowed() &&
        authorizer.group('').resource('configmaps').namespace(object.spec.base).name('mezzo-stage').check('get').allowed())
      reason: Forbidden
      messageExpression: >-
        'spec.base takes the permissions to list services and to get the ConfigMap mezzo-stage: ' + variables.user +
        ' does not have both in namespace ' + string(object.spec.base) + '; check the name, or ask for the ClusterRole view there'
    - expression: object != null || oldObject.?status.?dependants.orValue([]).size() == 0
      reason: Forbidden
      messageExpression: >-
        variables.name + ' is the base of ' + string(oldObject.status.dependants[0]) + '; delete its dependants first, or change their spec.base'
---
# Confines the operator to the namespaces that it created for stages.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $cluster }}-stage-namespaces
  labels:
    {{- $labels | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: ["*"]
        operations: [CREATE]
        resources: [namespaces]
      - apiGroups: [rbac.authorization.k8s.io]
        apiVersions: ["*"]
        operations: [CREATE, UPDATE]
        resources: [rolebindings]
  matchConditions:
    - name: operator-account
      expression: request.userInfo.username == '{{ $operator }}'
  variables:
    - name: isNamespace
      expression: request.resource.resource == 'namespaces'
    - name: labels
      expression: {{ toJson $stages.namespaceLabels | printf "dyn(%s)" | quote }}
  validations:
    - expression: >-
        !variables.isNamespace || (object.metadata.name.startsWith('stage-') &&
        object.metadata.?ownerReferences.orValue([]).exists(o, o.kind == 'Stage' && o.name == object.metadata.name) &&
        variables.labels.all(k, object.metadata.?labels[?k] == optional.of(variables.labels[k])) &&
        object.metadata.?labels.orValue({}).all(k, k in variables.labels || !k.startsWith('pod-security.kubernetes.io/')))
      reason: Forbidden
      message: the operator may create only namespaces named stage-…, owned by their Stage and with the labels of stages.namespaceLabels
    # Policies do not see the owners of a namespace, so the operator marks it with a label.
    - expression: >-
        variables.isNamespace || (request.namespace.startsWith('stage-') && 'mezzo.dev/stage' in namespaceObject.metadata.labels &&
        dyn(object).roleRef.kind == 'ClusterRole' && dyn(object).roleRef.name == '{{ $stages.ownerRole }}' && oldObject == null &&
        dyn(object).subjects.all(s, s.kind == 'User' && s.name == namespaceObject.metadata.annotations['mezzo.dev/stage-owner']))
      reason: Forbidden
      message: the operator may bind only the owner of a stage, to the ClusterRole {{ $stages.ownerRole }}, in the namespace that it created for the stage
---
# The operator may make the namespace of an older stage managed, and change nothing else in any namespace.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $cluster }}-stage-label
  labels:
    {{- $labels | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [namespaces]
  matchConditions:
    - name: operator-account
      expression: request.userInfo.username == '{{ $operator }}'
  validations:
    - expression: >-
        object.metadata.name.startsWith('stage-') && 'mezzo.dev/stage' in oldObject.metadata.labels &&
        !('mezzo.dev/admit' in oldObject.metadata.labels) && object.metadata.labels[?'mezzo.dev/admit'].orValue('') == 'true' &&
        {{- include "mezzo.guests.keepsMetadata" (list "['labels', 'annotations', 'managedFields']" "['mezzo.dev/admit']" "['mezzo.dev/admit-since']") | nindent 8 }}
      reason: Forbidden
      message: the operator may only add the label mezzo.dev/admit=true, and only to a namespace that it created for a stage
---
# The operator recognizes the namespace that it created for a stage by two marks, and binds the owner there.
# Other users may set them only if they could create that binding themselves, as for a restore from a backup.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $cluster }}-stage-marks
  labels:
    {{- $labels | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: ["*"]
        operations: [CREATE, UPDATE]
        resources: [namespaces, namespaces/status, namespaces/finalize]
  matchConditions:
    - name: not-the-operator
      expression: request.userInfo.username != '{{ $operator }}'
    - name: name-of-a-stage
      expression: object.metadata.name.startsWith('stage-')
  variables:
    - name: owner
      expression: object.metadata.?annotations[?'mezzo.dev/stage-owner']
    - name: setsOwner
      expression: >-
        variables.owner.hasValue() && (oldObject == null || variables.owner != oldObject.metadata.?annotations[?'mezzo.dev/stage-owner'])
    - name: addsStage
      expression: >-
        object.metadata.?ownerReferences.orValue([]).exists(o, o.kind == 'Stage' && o.apiVersion.startsWith('mezzo.dev/') &&
        (oldObject == null || !(o in oldObject.metadata.?ownerReferences.orValue([]))))
  validations:
    - expression: >-
        !(variables.setsOwner || variables.addsStage) || ({{ $rbac }}.resource('rolebindings').check('create').allowed() &&
        {{ $rbac }}.resource('clusterroles').name('{{ $stages.ownerRole }}').check('bind').allowed())
      reason: Forbidden
      message: >-
        only Mezzo marks a namespace with the annotation mezzo.dev/stage-owner or a Stage in ownerReferences;
        leave them out, or let Mezzo create the namespace: mezzo stage create NAME --from BASE
{{- range list "stages" "stage-namespaces" "stage-label" "stage-marks" }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $cluster }}-{{ . }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  policyName: {{ $cluster }}-{{ . }}
  validationActions: [Deny]
{{- end }}
{{- end }}
