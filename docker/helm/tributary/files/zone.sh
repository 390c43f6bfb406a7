#!/bin/bash
# Writes the zone of this pod's node to /tmp/zone.
set -euo pipefail
host=$KUBERNETES_SERVICE_HOST
if [[ $host == *:* ]]; then host="[$host]"; fi
echo "Authorization: Bearer $(</run/api/token)" |
  curl --silent --show-error --fail --max-time 5 --retry 10 --retry-delay 1 --retry-all-errors --cacert /run/api/ca.crt --header @- \
    "https://$host:$KUBERNETES_SERVICE_PORT/api/v1/nodes/$NODE_NAME" |
  jq --join-output '.metadata.labels[env.ZONE_LABEL] // ""' >/tmp/zone
if [ ! -s /tmp/zone ]; then echo "Node $NODE_NAME has no label $ZONE_LABEL, so this pod has no rack."; fi
