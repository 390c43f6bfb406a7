# For a Marathon without a secret store: makes an app or a group read its secrets from /etc/tributary/secrets on the agents.
#   jq -f docker/marathon/host-secrets.jq docker/marathon/groups/eu-west.json
def from_host:
  (first(.secrets[]).source | sub("/[^/]*$"; "")) as $folder
  | [.env | to_entries[] | select(.value | type == "object") | "\(.key)=$(cat \("secrets/" + .value.secret | @sh))"] as $variables
  | .cmd = (["set -ae", $variables[], "exec tributaryd \(.args | @sh)"] | join("; "))
  | del(.args, .secrets, (.env[] | objects), (.container.volumes[] | select(.secret)))
  | .container.volumes += [{containerPath: "secrets", hostPath: "/etc/tributary/secrets/\($folder)", mode: "RO"}];

(if .apps then .apps[] else . end | select(.secrets)) |= from_host
