apiVersion: v1
kind: ServiceAccount
{{ include "tributary.metadata" (list . .Release.Name) }}
  annotations: {{ toJson .Values.serviceAccount.annotations }}
automountServiceAccountToken: false
{{- if eq (include "tributary.zoneSource" .) "node" }}
{{- $name := printf "tributary:%s:%s" .Release.Namespace .Release.Name }}
---
# Only the init container that reads the zone gets the token.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ quote $name }}
  labels: {{- include "tributary.labels" . | nindent 4 }}
rules: [{apiGroups: [''], resources: [nodes], verbs: [get]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ quote $name }}
  labels: {{- include "tributary.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ quote $name }}}
subjects: [{kind: ServiceAccount, name: {{ quote .Release.Name }}, namespace: {{ quote .Release.Namespace }}}]
{{- end }}
