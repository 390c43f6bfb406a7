#!/bin/bash
# Starts a task as Mesos' containerizer does. mesos.py runs it in a new mount namespace, with the task's environment.
#
#   run-task.sh IMAGE FOLDER USER [MODE PATH SOURCE]... -- COMMAND...
set -euo pipefail
image=$1 folder=$2 user=$3
shift 3
mkdir "$folder"/{changes,overlay,files}
mount -t overlay overlay -o "lowerdir=$image,upperdir=$folder/changes,workdir=$folder/overlay" "$folder/files"
cd "$folder/files"
mount -t proc -o ro proc proc
mount -t tmpfs -o mode=755 tmpfs dev
cp -a /dev/{null,zero,random,urandom} dev
install -m 644 /etc/{hosts,resolv.conf} etc
while [ "$1" != -- ]; do
  mkdir -p ".$2"
  mount -o "bind,$1" "$3" ".$2"
  shift 3
done
exec chroot --userspec="$user" . env -C "$MESOS_SANDBOX" "$@"
