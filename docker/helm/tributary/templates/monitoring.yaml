{{- $monitoring := .Values.monitoring }}
{{- $metadata := merge (include "tributary.metadata" (list . .Release.Name) | fromYaml) (dict "metadata" (pick $monitoring "labels")) }}
{{- if $monitoring.serviceMonitor }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
{{ toYaml $metadata }}
spec:
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels:
      {{- include "tributary.selector" . | nindent 6 }}
      tributary/metrics: 'true'
  endpoints:
    - port: admin
      interval: {{ quote $monitoring.interval }}
      # The address of a pod changes at each restart, and its name may exist in another namespace, too.
      relabelings:
        - {action: replace, sourceLabels: [__meta_kubernetes_namespace, __meta_kubernetes_pod_name], separator: /, targetLabel: instance}
      {{- if .Values.security.enabled }}
      {{- $tls := include "tributary.tls" . | fromYaml }}
      scheme: https
      tlsConfig:
        serverName: {{ .Release.Name }}.{{ include "tributary.domain" . }}
        ca: {secret: {name: {{ quote $tls.secret }}, key: {{ quote $tls.truststore }}}}
      basicAuth:
        username: {name: {{ .Release.Name }}-monitor, key: username}
        password: {name: {{ include "tributary.secret" . | quote }}, key: {{ quote .Values.security.passwords.MONITOR_PASSWORD }}}
---
# A ServiceMonitor takes the name of a user only from a Secret.
apiVersion: v1
kind: Secret
{{ include "tributary.metadata" (list . (print .Release.Name "-monitor")) }}
data: {username: {{ b64enc "monitor" }}}
      {{- end }}
{{- end }}
{{- with $monitoring.rules }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
{{ toYaml $metadata }}
spec:
  groups: {{- (fromYaml .).groups | required "monitoring.rules is not the text of a rule file; give it with --set-file" | toYaml | nindent 4 }}
{{- end }}
{{- with $monitoring.dashboard }}
{{- $_ := (fromJson .).panels | required "monitoring.dashboard is not the text of a dashboard; give it with --set-file" }}
---
apiVersion: v1
kind: ConfigMap
{{ include "tributary.metadata" (list $ (print $.Release.Name "-dashboard")) }}
    grafana_dashboard: '1'
data:
  tributary.json: {{ toJson . }}
{{- end }}
