#!/bin/sh
# Installs this folder as this machine's Fairlead member, and starts the service. Run it as root.
set -eu
cd "$(dirname "$0")"
member=/etc/fairlead/member
unit=/etc/systemd/system/fairlead.service

fail() {
  echo "install.sh: $*" >&2
  exit 1
}

[ $# = 0 ] || fail "unexpected argument '$1'"
[ "$(id -u)" = 0 ] || fail "run this script as root"
[ -x /usr/lib/fairlead/bin/kv-server ] ||
  fail "Fairlead is not installed: install the Debian package, or unpack an archive as /usr/lib/fairlead"
for path in "$member" "$unit" "$unit.d/member.conf"; do
  [ ! -e "$path" ] || fail "$path already exists, and is never overwritten"
done
# Existing data would keep its own membership, and authentication would not be enabled.
[ ! -e /var/lib/fairlead/data/member ] ||
  fail "/var/lib/fairlead/data has the data of a member: stop that member, and move the directory away"

id fairlead >/dev/null 2>&1 || useradd --system --user-group --home-dir /var/lib/fairlead --shell /bin/false fairlead
umask 022
mkdir -p /etc/fairlead /etc/systemd/system /var/backups
[ -e /var/backups/fairlead ] || install -d -o fairlead -g fairlead -m 700 /var/backups/fairlead

draft=$(mktemp -d "$member.XXXXXX")
trap 'rm -rf "$draft"' EXIT
install -g fairlead -m 640 fairlead.yaml ca.crt server.crt server.key peer-ca.crt peer.crt peer.key "$draft"
[ ! -e root-password ] || install -g fairlead -m 640 root-password "$draft"
chgrp fairlead "$draft"
chmod 750 "$draft"
if [ -e /usr/lib/systemd/system/fairlead.service ]; then
  # A drop-in keeps the package's unit in use, so that upgrades can change it.
  mkdir -p "$unit.d"
  printf '[Service]\nUnsetEnvironment=ETCD_DATA_DIR\nEnvironment=ETCD_CONFIG_FILE=%s\n' \
    "$member/fairlead.yaml" >"$unit.d/member.conf"
else
  install -m 644 fairlead.service "$unit"
fi
mv "$draft" "$member"

echo "Installed $member. Delete this copy of the folder, because it has private keys."
if [ -d /run/systemd/system ]; then
  systemctl daemon-reload
  systemctl enable --now fairlead.service
else
  echo "systemd is not running, so the member was not started. Later, run: systemctl enable --now fairlead"
fi
