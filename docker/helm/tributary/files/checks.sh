#!/bin/bash
# The checks before and after a change of a release. Each argument is the name of a function below.
set -euo pipefail

refuse() { printf '%s\n' "$@" >&2; exit 1; }

# Of a list of brokers, those of this release that have no pod with the new number of replicas.
surplus() { jq 'map(select(.id >= (env.REPLICAS | tonumber) and .host == "\(env.RELEASE)-\(.id).\(env.DOMAIN)"))'; }

# Prints the variable of that name, with ${NAME}, ${NAME:-TEXT} and ${NAME:+TEXT} replaced as in a broker's file.
expanded() {
  jq --null-input --raw-output --arg variable "$1" 'env[$variable] | gsub("\\$\\{(?<name>\\w+)(:(?<sign>[-+])(?<text>[^}]*))?\\}";
    (env[.name] // "") as $value | if .sign == (if $value == "" then "-" else "+" end) then .text // "" else $value end)'
}

login_was_refused() { grep --quiet 'refused the .* login' /tmp/error; }

refuse_admin() {
  refuse "$(</tmp/error)" "The cluster refuses the password of admin in the Secret $SECRET_NAME. Are values and Secret those of this cluster?" \
    "A Secret changes no user, also not on old volumes. Put the old password back, or first run: tributary user passwd admin"
}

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

domain() {
  local name=kubernetes.default.${DOMAIN#*.}
  for _ in 1 2 3; do
    if getent hosts "$name" >/dev/null; then return; fi
    sleep 1
  done
  refuse "DNS does not know $name, so the brokers would not find each other. Is clusterDomain right?"
}

node_login() {
  local user
  [ -n "$NODE_LOGIN" ] || return 0
  grep --invert-match '^sasl.username=' /etc/tributary/pod.properties >/tmp/node.properties
  echo "sasl.jaas.config=$(expanded NODE_LOGIN | tr '\n' ' ' | sed 's/\\/&&/g')" >>/tmp/node.properties
  if env --unset=TRIBUTARY_PROFILE --unset=TRIBUTARY_PASSWORD \
    tributary cluster info --command-config /tmp/node.properties --timeout 5s >/dev/null 2>/tmp/error; then return; fi
  cat /tmp/error
  if login_was_refused; then
    user=$(sed --quiet --regexp-extended 's/.*username="?([^" ;]*).*/\1/p' <<<"$NODE_LOGIN")
    refuse "The cluster refuses the brokers' login as $user with the Secret $SECRET_NAME." \
      "If the user is new, first run: tributary user create $user. If its password has changed in the Secret, put the old one back."
  fi
}

# Whether a new pod could join the running cluster. Here and below, a cluster that is down must not block the change that repairs it.
joining() {
  local id wanted
  if ! id=$(tributary cluster info --timeout 5s --output json 2>/tmp/error | jq --raw-output .cluster_id); then
    if login_was_refused; then refuse_admin; fi
    echo "Logins and cluster.id are not checked: $(</tmp/error)"
    return
  fi
  wanted=$(expanded WANTED_ID)
  [ "${wanted:-$id}" = "$id" ] || refuse "cluster.id is $id in this cluster and cannot change to $wanted. Are these another cluster's values?"
  node_login
}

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
  local brokers id running leaving state said='' refusals=0
  while ((SECONDS < PATIENCE)); do
    brokers=$(tributary broker list --timeout 3s --output json 2>/tmp/error) || brokers='[]'
    if ! login_was_refused; then refusals=0; elif ((++refusals == 5)); then refuse_admin; fi
    running=$(jq 'map(select(.id < (env.REPLICAS | tonumber) and .state != "OFFLINE")) | length' <<<"$brokers")
    leaving=$(surplus <<<"$brokers" | jq 'map(select(.replicas == 0))')
    if [ "$running" = "$REPLICAS" ] && [ "$leaving" = '[]' ]; then return; fi
    for id in $(jq '.[] | select(.state == "OFFLINE") | .id' <<<"$leaving"); do tributary broker decommission "$id" || true; done
    state="$running of $REPLICAS brokers run, and $(jq length <<<"$leaving") have yet to leave."
    if [ "$brokers" = '[]' ] && [ -s /tmp/error ]; then state="Cannot list the brokers: $(</tmp/error)"; fi
    if [ "$said" != "$state" ]; then echo "$state"; fi
    said=$state
    sleep 1
  done
  refuse "$(</tmp/error)" "The brokers are not complete after $PATIENCE s. See: kubectl describe pods -l app.kubernetes.io/instance=$RELEASE"
}

# A link or an archive that needs an operator must not fail the change that may repair it.
health() { tributary cluster health --brokers-only --wait "$((PATIENCE > SECONDS ? PATIENCE - SECONDS : 1))s"; }

for check; do "$check"; done
