#!/bin/bash
# Process 1 of a machine of machines.py, in its new namespaces: mounts its files and becomes systemd.
#
#   boot-machine.sh ROOT FOLDER [PATH SOURCE]...
set -euo pipefail
[ $$ = 1 ] || { echo "only machines.py runs this" >&2; exit 2; }
root=$1 folder=$2
shift 2
hierarchies=$(grep -E '^\S+ /sys/fs/cgroup\S* cgroup2? ' /proc/mounts)
mount -t overlay overlay -o "lowerdir=$root,upperdir=$folder/changes,workdir=$folder/overlay" "$folder/files"
cd "$folder/files"

# Of the kernel's settings only those of the network belong to this machine alone.
mount -t proc proc proc
mount --bind proc/sys proc/sys
mount --bind proc/sys/net proc/sys/net
mount -o remount,bind,ro proc/sys
mount -t sysfs -o ro sysfs sys
mount -t tmpfs tmpfs sys/fs/cgroup
while read -r _ point kind options _; do
  mkdir -p ".$point"
  mount -t "$kind" -o "$options" "$kind" ".$point"
done <<<"$hierarchies"

mount -t tmpfs -o mode=755 tmpfs run
mount -t tmpfs -o mode=755 tmpfs dev
cp -a /dev/{null,zero,full,random,urandom,tty} dev
mkdir dev/pts
mount -t devpts -o newinstance,ptmxmode=666 devpts dev/pts
ln -s pts/ptmx dev/ptmx
ln -s null dev/kmsg

while [ $# -gt 0 ]; do
  if [ -d "$2" ]; then mkdir -p ".$1"; elif [ ! -e ".$1" ]; then install -D /dev/null ".$1"; fi
  mount --bind "$2" ".$1"
  shift 2
done
# These would act on the whole computer.
for unit in systemd-binfmt.service proc-sys-fs-binfmt_misc.automount sys-kernel-{config,debug,tracing}.mount sys-fs-fuse-connections.mount \
  dev-hugepages.mount timers.target getty.target; do
  ln -sf /dev/null "etc/systemd/system/$unit"
done

pivot_root . mnt
hash -r
umount --lazy /mnt
mount --make-rshared /
exec env -i container=other setpriv --bounding-set -sys_module,-sys_time,-sys_rawio /lib/systemd/systemd
