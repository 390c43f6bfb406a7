#!/bin/bash
# The startup probe of a broker; the argument is the URL of its admin port. /readyz passes before there is a cluster, so it counts only
# after 15 seconds. It has to count at last: a roll that corrects a first installation would wait for ever at its first pod.
path=servingz
if [ -f /tmp/pid ] && ((EPOCHSECONDS - $(stat --format=%Y /tmp/pid) > 15)); then path=readyz; fi
exec curl --silent --show-error --fail-with-body --insecure --noproxy '*' "$1/$path"
