{{- /* Refuses what does not fit the installed cluster, or the volumes that an earlier one has left. It makes no object. */}}
{{- $service := lookup "v1" "Service" .Release.Namespace .Release.Name }}
{{- $installed := dig "metadata" "annotations" (dict) $service }}
{{- range list "security.enabled" "controllers.dedicated" }}
{{- $was := get $installed (print "fixed.tributary/" .) }}
{{- if and $was (ne $was (index $.Values (splitList "." . | first) (splitList "." . | last) | toString)) }}
{{- fail (printf "%s is %s in this cluster and cannot change: old and new pods would not work together. Is a values file missing?" . $was) }}
{{- end }}
{{- end }}
{{- $voters := include "tributary.voters" . }}
{{- $founders := get $installed "quorum.tributary/size" | default $voters }}
{{- if ne $voters $founders }}
{{- fail (printf "this cluster has %s controller(s), and the chart cannot change that to %s: check replicas and controllers.replicas" $founders $voters) }}
{{- end }}

{{- /* An id that the cluster has chosen, or one in a variable, is left to the job. */}}
{{- $id := get $installed "fixed.tributary/cluster.id" }}
{{- $wanted := (include "tributary.identity" . | fromJson).id }}
{{- if and $id $wanted (ne $id $wanted) (not (contains "$" (print $id $wanted))) }}
{{- fail (printf "this release has the cluster.id %s, which cannot change to %s. Are these another cluster's values?" $id $wanted) }}
{{- end }}

{{- define "tributary.bytes" }}
{{- $units := dict "M" 1000000 "G" 1000000000 "T" 1000000000000 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 }}
{{- mul (regexFind "^[0-9]+" .) (regexFind "[A-Za-z]*$" . | get $units) }}
{{- end }}

{{- range $set := include "tributary.sets" . | fromYamlArray }}
{{- $running := lookup "apps/v1" "StatefulSet" $.Release.Namespace $set.name }}
{{- if $running }}
{{- $size := dig "metadata" "annotations" "volume.tributary/size" $set.size $running }}
{{- if ne $size $set.size }}
{{- fail (printf "the volumes of %s have %s, and a StatefulSet cannot change that to %s. See \"Grow the volumes\" in docs/deploy/kubernetes.md" $set.name $size $set.size) }}
{{- end }}
{{- $class := first $running.spec.volumeClaimTemplates | dig "spec" "storageClassName" "" }}
{{- if ne $class $.Values.persistence.storageClass }}
{{- fail (printf "persistence.storageClass is %q, and a StatefulSet cannot change that to %q. See \"Change the storage class\" in docs/deploy/kubernetes.md" $class $.Values.persistence.storageClass) }}
{{- end }}

{{- else if $service }}
{{- $claim := printf "data-%s-%d" $set.name (int $set.first) }}
{{- $size := lookup "v1" "PersistentVolumeClaim" $.Release.Namespace $claim | dig "spec" "resources" "requests" "storage" $set.size }}
{{- if lt (include "tributary.bytes" $set.size | int64) (include "tributary.bytes" $size | int64) }}
{{- fail (printf "the claim %s has %s, and volumes cannot shrink to %s. Is a values file missing?" $claim $size $set.size) }}
{{- end }}

{{- else }}
{{- $claim := printf "data-%s-%d" $set.name (add $set.first $set.count) }}
{{- if lookup "v1" "PersistentVolumeClaim" $.Release.Namespace $claim | dig "spec" "volumeName" "" }}
{{- fail (printf "the claim %s is left from a cluster with more than %d %ss. Install as many as it had, or delete the claim if its data is not needed" $claim (int $set.count) $set.role) }}
{{- end }}
{{- end }}
{{- end }}
