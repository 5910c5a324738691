{{- /*
One policy holds all rules for Pods that no selector can narrow. The API server converts the Pod once for each policy whose match
conditions it evaluates, and three more times if they hold. Each file in pod-rules/ defines one rule, as YAML:

  conditions    CEL. The rule applies if all hold. They may not use `authorizer`, which a messageExpression lacks.
  lapses        true if the rule applies only while Mezzo is installed. That is checked once: an expression can afford only two checks.
  variables     as in a policy. All rules share one set of names.
  validations   as in a policy.

A policy that takes over the rules of another needs a new name. Helm creates before it deletes, so the rules then hold throughout an
upgrade and a rollback. Under an old name, a rollback would narrow the policy before it restores the other one's binding.
*/ -}}
{{- if .Values.admissionPolicy.enabled }}
{{- $name := printf "%s-pod-rules" (include "mezzo.clusterName" .) -}}
{{- $labels := include "mezzo.labels" (dict "root" . "component" "operator") -}}
{{- $lasting := list -}}
{{- $lapsing := list -}}
{{- $variables := list -}}
{{- $validations := list -}}
{{- range $id := list "taskPods" "guests" "taskMetadata" "admission" "exemptions" "ownClass" -}}
  {{- $rule := include (print "mezzo.podRule." $id) $ | fromYaml -}}
  {{- with $rule.Error }}{{ fail (printf "the Pod rule %s is not valid YAML: %s" $id .) }}{{ end -}}
  {{- $condition := printf "(%s)" (join ") &&\n(" $rule.conditions) -}}
  {{- $variables = concat $variables (list (dict "name" $id "expression" $condition)) ($rule.variables | default list) -}}
  {{- $applies := print "variables." $id -}}
  {{- if $rule.lapses -}}
    {{- $lapsing = append $lapsing $condition -}}
    {{- $applies = print $applies " && variables.isInstalled" -}}
  {{- else -}}
    {{- $lasting = append $lasting $condition -}}
  {{- end -}}
  {{- range $rule.validations -}}
    {{- /* Unlike `||`, the conditional keeps an error in a condition, so that the request is refused. */ -}}
    {{- $_ := set . "expression" (printf "%s ? (%s) : true" $applies .expression) -}}
    {{- if .messageExpression -}}
      {{- $_ := set . "messageExpression" (printf "variables.%s ? (%s) : ''" $id .messageExpression) -}}
    {{- end -}}
    {{- $validations = append $validations . -}}
  {{- end -}}
{{- end -}}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [CREATE, UPDATE, DELETE]
        resources: [pods, pods/status, pods/ephemeralcontainers, pods/resize]
  matchConditions:
    - name: a-rule-applies
      expression: |-
        {{- join "\n||\n" $lasting | nindent 8 }}
        || (
        {{- join "\n||\n" $lapsing | nindent 10 }}
        ) && {{ include "mezzo.isInstalled" . }}
  variables:
    - name: isInstalled
      expression: {{ include "mezzo.isInstalled" . }}
    - name: mayAdmit
      expression: authorizer.group('mezzo.dev').resource('podsets').namespace(request.namespace).check('admit').allowed()
    {{- toYaml $variables | nindent 4 }}
  validations:
    {{- toYaml $validations | nindent 4 }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  policyName: {{ $name }}
  validationActions: [Deny]
{{- end }}
