{{- define "tributary.outsideService" -}}
{{- $external := first . -}}
type: {{ $external.type }}
{{- if eq $external.type "NodePort" }}
ports: [{name: outside, port: {{ $external.port }}, targetPort: outside, nodePort: {{ last . }}}]
{{- else }}
ports: [{name: outside, port: {{ $external.port }}, targetPort: outside}]
loadBalancerSourceRanges: {{ toJson $external.loadBalancerSourceRanges }}
{{- end }}
{{- end }}

{{- $external := .Values.external }}
{{- if $external.enabled }}
apiVersion: v1
kind: Service
{{ include "tributary.metadata" (list . (print .Release.Name "-outside")) }}
  annotations: {{ toJson $external.bootstrapAnnotations }}
spec:
  {{- include "tributary.outsideService" (list $external $external.bootstrapNodePort) | nindent 2 }}
  selector: {{- include "tributary.selector" (dict "Release" .Release "role" "broker") | nindent 4 }}
{{- range int .Values.replicas | until }}
{{- $host := include "tributary.outsideHost" (list $external .) }}
---
apiVersion: v1
kind: Service
{{ include "tributary.metadata" (list $ (printf "%s-%d-outside" $.Release.Name .)) }}
  annotations: {{ toJson $external.annotations | replace "{id}" (toString .) | replace "{host}" $host }}
spec:
  {{- include "tributary.outsideService" (list $external (add $external.firstNodePort .)) | nindent 2 }}
  publishNotReadyAddresses: true
  selector: {statefulset.kubernetes.io/pod-name: {{ $.Release.Name }}-{{ . }}}
{{- end }}
{{- end }}
