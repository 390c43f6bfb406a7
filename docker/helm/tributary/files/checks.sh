#!/bin/bash
# The checks before and after a change of a release. Each argument is the name of a function below.
set -euo pipefail

refuse() { printf '%s\n' "$@" >&2; exit 1; }

# Of a list of brokers, those of this release that have no pod with the new number of replicas.
surplus() { jq 'map(select(.id >= (env.REPLICAS | tonumber) and .host == "\(env.RELEASE)-\(.id).\(env.DOMAIN)"))'; }

secrets() {
  local place secret key missing=()
  while read -r place secret key; do
    if [[ $place == /* ]]; then
      [ -s "$place" ] || missing+=("There is no Secret $secret with the key $key.")
    elif [ -z "${!place:-}" ]; then
      missing+=("There is no Secret $secret with the key $key.")
    elif [[ ${!place} == *$'\n'* ]]; then
      missing+=("The password $key in the Secret $secret has a line end. Write it with printf %s, not with echo.")
    fi
  done <<<"$SECRETS"
  [ ${#missing[@]} = 0 ] || refuse "${missing[@]}"
}

configuration() {
  if [ -v TLS_KEYSTORE ] && [ ! -s "$TLS_KEYSTORE" ]; then
    echo "cert-manager has not issued the certificate yet, so the configuration is checked with a stand-in."
    tributary tls init --dir /tmp/tls --node "stand-in=$HOST" >/dev/null
    export TLS_KEYSTORE=/tmp/tls/stand-in.pem TLS_TRUSTSTORE=/tmp/tls/ca.crt
  fi
  bash /etc/tributary/start.sh --check-config 2>&1 | tee /tmp/findings
  if grep --quiet --fixed-strings "INTERNAL advertises $HOST, but" /tmp/findings; then
    refuse "The brokers would refuse each other. Their certificate must name *.$DOMAIN."
  fi
}

# A cluster that is down must not block the change that repairs it.
scaling() {
  local brokers leaving voters reasons
  if ! brokers=$(tributary broker list --timeout 10s --output json); then
    getent hosts "$RELEASE-$REPLICAS.$DOMAIN" >/dev/null || return 0
    refuse "No broker answers, so it is unknown whether broker $REPLICAS is empty. Repair the cluster before you scale it down."
  fi
  leaving=$(surplus <<<"$brokers")
  [ "$leaving" != '[]' ] || return 0
  voters=$(tributary quorum describe --output json | jq '[.nodes[] | select(.role | ascii_downcase != "observer") | .id]')
  reasons=$(jq --raw-output --argjson voters "$voters" '.[] |
    (if .replicas > 0 then "still has \(.replicas) replicas" elif .id | IN($voters[]) then "is one of the controllers"
     elif .state == "RUNNING" then "can still get replicas" else empty end) as $why |
    "Broker \(.id) \($why). First run: tributary broker decommission \(.id) --wait"' <<<"$leaving")
  [ -z "$reasons" ] || refuse "Scaling down to $REPLICAS brokers is refused." "$reasons"
}

# Also unregisters the empty brokers that were scaled away.
members() {
  local brokers id running leaving said=
  while ((SECONDS < PATIENCE)); do
    brokers=$(tributary broker list --timeout 3s --output json 2>/tmp/error) || brokers='[]'
    running=$(jq 'map(select(.id < (env.REPLICAS | tonumber) and .state != "OFFLINE")) | length' <<<"$brokers")
    leaving=$(surplus <<<"$brokers" | jq 'map(select(.replicas == 0))')
    if [ "$running" = "$REPLICAS" ] && [ "$leaving" = '[]' ]; then return; fi
    for id in $(jq '.[] | select(.state == "OFFLINE") | .id' <<<"$leaving"); do tributary broker decommission "$id" || true; done
    if [ "$said" != "$running" ]; then echo "$running of $REPLICAS brokers run, and $(jq length <<<"$leaving") have yet to leave."; fi
    said=$running
    sleep 1
  done
  refuse "$(</tmp/error)" "The brokers are not complete after $PATIENCE s. See: kubectl describe pods -l app.kubernetes.io/instance=$RELEASE"
}

health() { tributary cluster health --wait "$((PATIENCE > SECONDS ? PATIENCE - SECONDS : 1))s"; }

for check; do "$check"; done
