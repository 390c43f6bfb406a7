#!/bin/bash
# Works out what differs from pod to pod, and becomes the node. Arguments go to tributaryd.
set -euo pipefail
if [ -f /tmp/zone ]; then ZONE=$(</tmp/zone); fi
if [ -v OUTSIDE_HOST ]; then
  read -ra hosts <<<"${OUTSIDE_HOSTS:-}"
  read -ra ports <<<"${OUTSIDE_PORTS:-}"
  OUTSIDE_HOST=${hosts[NODE_ID]:-${OUTSIDE_HOST//'{id}'/$NODE_ID}}
  OUTSIDE_PORT=${ports[NODE_ID]:-$((OUTSIDE_PORT + NODE_ID * OUTSIDE_PORT_STEP))}
fi
if [ "${1:-}" != --check-config ]; then
  if [ -v ZONE_REQUIRED ] && [ -z "$ZONE" ]; then
    echo "This pod does not know its zone. Label its node; before Kubernetes 1.35, set zones.source=node." >&2
    exit 78
  fi
  trap 'exit 0' TERM
  until getent hosts "$HOST" >/dev/null; do
    echo "Waiting for DNS to know $HOST. Is clusterDomain right? Only helm upgrade adds a broker's Service, kubectl scale does not."
    sleep 2
  done
fi
for file in /etc/tributary/*.yaml; do set -- "$@" --config "$file"; done
echo $$ >/tmp/pid
exec tributaryd "$@"
