{{- $manager := .Values.security.certManager }}
{{- if $manager.issuerRef }}
{{- $all := concat (list (print "*." (include "tributary.domain" .)) .Release.Name "localhost") $manager.names }}
{{- if .Values.external.enabled }}
{{- range int .Values.replicas | until }}{{ $all = include "tributary.outsideHost" (list $.Values.external .) | append $all }}{{ end }}
{{- end }}
{{- $names := list }}{{ $addresses := list }}
{{- range compact $all | uniq }}
{{- if regexMatch "^[0-9.]+$|:" . }}{{ $addresses = append $addresses . }}{{ else }}{{ $names = append $names . }}{{ end }}
{{- end }}
apiVersion: cert-manager.io/v1
kind: Certificate
{{ include "tributary.metadata" (list . .Release.Name) }}
spec:
  secretName: {{ (include "tributary.tls" . | fromYaml).secret }}
  issuerRef: {{ toJson $manager.issuerRef }}
  commonName: {{ quote .Release.Name }}
  dnsNames: {{ toJson $names }}
  ipAddresses: {{ toJson $addresses }}
  duration: {{ quote $manager.duration }}
  renewBefore: {{ quote $manager.renewBefore }}
  usages: [digital signature, server auth, client auth]
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Always}
  # Brokers watch one file with key and certificate.
  additionalOutputFormats: [{type: CombinedPEM}]
{{- end }}
