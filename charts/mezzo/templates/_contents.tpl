{{/*
The annotation from which `mezzo doctor` learns what this release needs.
It is on the two cluster-wide objects by which the command finds a release, and which tenants cannot write.

- crds: the names of the CRDs, also if they are applied by hand.
- gate: the name of the policy or webhook that sets the gate.
- policies: the ValidatingAdmissionPolicies, each with a binding of the same name. Those that admissionPolicy.enabled=false leaves out
  are listed too, so that the command reports them as missing.
*/}}
{{- define "mezzo.contents" -}}
{{- $cluster := include "mezzo.clusterName" . -}}
{{- $crds := list -}}
{{- range $path, $_ := .Files.Glob "files/crds/*.yaml" -}}
{{- $crds = append $crds (printf "%s.mezzo.dev" (base $path | trimPrefix "mezzo.dev_" | trimSuffix ".yaml")) -}}
{{- end -}}
{{- $installs := dict
      "agents" .Values.agent.enabled
      "gate-missed" (eq (include "mezzo.guests.gate" .) "webhook")
      "known-fields" .Values.crds.enabled
      "nodes" (or .Values.rbac.markAgentGone (and .Values.agent.enabled .Values.agent.labelNodes)) -}}
{{- range list "bindings" "evictions" "frameworks" "job-deadlines" "job-revisions" "jobs" "over-limit" "pod-rules" "resize"
      "role-notices" "run-limits" "secrets" "stage-label" "stage-marks" "stage-namespaces" "stages" "system-evictions" "volumes" -}}
{{- $_ := set $installs . true -}}
{{- end -}}
{{- $policies := list -}}
{{- range $name, $isInstalled := $installs -}}
{{- if $isInstalled }}{{ $policies = append $policies (printf "%s-%s" $cluster $name) }}{{ end -}}
{{- end -}}
mezzo.dev/contents: {{ dict "crds" $crds "gate" (printf "%s-gate" $cluster) "policies" $policies | toJson | quote }}
{{- end -}}
