{{/*
CEL: Mezzo is installed. Policies and webhooks belong to no namespace and outlive Mezzo's, so each one that restricts ordinary Pods
ends its match conditions with this. It asks whether the operator may renew its lease, which a Role in Mezzo's namespace allows.

A paramRef cannot do this: webhooks have none, and the API server never restarts the cache of a built-in kind, such as ConfigMap,
once the last policy with that paramKind is deleted. The API server evaluates every match condition, even after a false one, so
put this after the `&&` of a condition that is usually false.
*/}}
{{- define "mezzo.isInstalled" -}}
authorizer.serviceAccount('{{ .Release.Namespace }}', '{{ include "mezzo.operator.serviceAccount" . }}').group('coordination.k8s.io').resource('leases').namespace('{{ .Release.Namespace }}').name('mezzo-operator').check('update').allowed()
{{- end -}}
