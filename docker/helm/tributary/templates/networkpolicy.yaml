{{- if .Values.networkPolicy.enabled }}
{{- $release := dict "matchLabels" (include "tributary.selector" . | fromYaml) | toJson }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "tributary.metadata" (list . .Release.Name) }}
spec:
  podSelector: {{ $release }}
  policyTypes: [Ingress]
  ingress:
    - from: [{podSelector: {{ $release }}}]
    - ports: [{port: 9092}{{ with include "tributary.registryPort" . }}, {port: {{ . }}}{{ end }}]
      {{- with .Values.networkPolicy.clients }}
      from: {{ toJson . }}
      {{- end }}
    {{- with .Values.networkPolicy.admin }}
    - ports: [{port: 9644}]
      from: {{ toJson . }}
    {{- end }}
    {{- if .Values.external.enabled }}
    - ports: [{port: 9095}]
    {{- end }}
{{- end }}
