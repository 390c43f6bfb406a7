{{/* Names and labels. A "set" is the chart's context with the role, name, first id and size of one StatefulSet. */}}

{{- define "tributary.domain" -}}
{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "tributary.sets" -}}
{{- $controllers := .Values.controllers -}}
- {{ dict "role" "broker" "name" .Release.Name "first" 0 "count" .Values.replicas "size" .Values.persistence.size
          "resources" .Values.resources | toJson }}
{{- if $controllers.dedicated }}
- {{ dict "role" "controller" "name" (print .Release.Name "-controller") "first" 1000 "count" $controllers.replicas
          "size" $controllers.size "resources" $controllers.resources | toJson }}
{{- end }}
{{- end }}

{{- define "tributary.voters" -}}
{{ min (include "tributary.sets" . | fromYamlArray | last).count .Values.controllers.replicas }}
{{- end }}

{{- define "tributary.selector" -}}
app.kubernetes.io/name: tributary
app.kubernetes.io/instance: {{ quote .Release.Name }}
{{- with .role }}
app.kubernetes.io/component: {{ . }}
{{- end }}
{{- end }}

{{- define "tributary.labels" -}}
{{ include "tributary.selector" . }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version | replace "+" "_" }}
{{- end }}

{{/* Takes a context and a name. It ends within the labels, so more can follow. */}}
{{- define "tributary.metadata" -}}
metadata:
  name: {{ last . | quote }}
  namespace: {{ quote (first .).Release.Namespace }}
  labels: {{- include "tributary.labels" (first .) | nindent 4 }}
{{- end }}

{{/* The port of each listener of a set. */}}
{{- define "tributary.ports" -}}
{{- if eq .role "broker" }}
clients: 9092
internal: 9192
{{- if .Values.external.enabled }}
outside: 9095
{{- end }}
{{- end }}
{{- if or (eq .role "controller") (not .Values.controllers.dedicated) }}
controller: 9093
{{- end }}
{{- end }}

{{- define "tributary.secret" -}}
{{ .Values.security.secret | default .Release.Name }}
{{- end }}

{{- define "tributary.tls" -}}
{{- $tls := .Values.security.tls }}
{{- if .Values.security.certManager.issuerRef }}
{{- dict "secret" (print .Release.Name "-tls") "keystore" "tls-combined.pem" "truststore" "ca.crt" | toYaml }}
{{- else }}
{{- merge (dict "secret" ($tls.secret | default (include "tributary.secret" .))) $tls | toYaml }}
{{- end }}
{{- end }}

{{- define "tributary.zoneSource" -}}
{{- $zones := .Values.zones }}
{{- if ne $zones.source "auto" }}{{ $zones.source }}
{{- else if and (semverCompare ">=1.35.0-0" .Capabilities.KubeVersion.Version) (eq $zones.label "topology.kubernetes.io/zone") }}pod
{{- else }}node
{{- end }}
{{- end }}

{{/* Takes `external` and an id. Empty: the address of the node. */}}
{{- define "tributary.outsideHost" -}}
{{- $external := first . }}{{ $id := last . }}
{{- if lt $id (len $external.hosts) }}{{ index $external.hosts $id }}{{ else }}{{ replace "{id}" (toString $id) $external.host }}{{ end }}
{{- end }}
