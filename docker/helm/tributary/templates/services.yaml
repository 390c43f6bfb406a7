# For bootstrap: leads to a broker that is ready.
apiVersion: v1
kind: Service
{{ include "tributary.metadata" (list . .Release.Name) }}
  # What no upgrade may change. It stands here because a StatefulSet is deleted to grow its volumes.
  annotations:
    fixed.tributary/security.enabled: {{ quote .Values.security.enabled }}
    fixed.tributary/controllers.dedicated: {{ quote .Values.controllers.dedicated }}
    quorum.tributary/size: {{ include "tributary.voters" . | quote }}
    fixed.tributary/cluster.id: {{ (include "tributary.identity" . | fromJson).id | quote }}
spec:
  selector: {{- include "tributary.selector" (dict "Release" .Release "role" "broker") | nindent 4 }}
  ports: [{name: clients, port: 9092}{{ with include "tributary.registryPort" . }}, {name: schemas, port: {{ . }}}{{ end }}]
{{- range include "tributary.sets" . | fromYamlArray }}
{{- $set := merge . (pick $ "Values" "Release" "Chart") }}
---
# Lists the pods, for the StatefulSet and for Prometheus.
apiVersion: v1
kind: Service
{{ include "tributary.metadata" (list $set (print .name "-pods")) }}
    tributary/metrics: 'true'
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "tributary.selector" $set | nindent 4 }}
  ports: [{name: admin, port: 9644}]
{{- range int .count | until }}
{{- $pod := printf "%s-%d" $set.name (add $set.first .) }}
---
# A node advertises this name. Its address outlives the pod, so no cache of DNS can have an old one.
apiVersion: v1
kind: Service
{{ include "tributary.metadata" (list $set $pod) }}
spec:
  publishNotReadyAddresses: true
  selector: {statefulset.kubernetes.io/pod-name: {{ $pod }}}
  ports:
    {{- range $name, $port := omit (include "tributary.ports" $set | fromYaml) "outside" }}
    - {name: {{ $name }}, port: {{ $port }}}
    {{- end }}
    - {name: admin, port: 9644}
{{- end }}
{{- end }}
