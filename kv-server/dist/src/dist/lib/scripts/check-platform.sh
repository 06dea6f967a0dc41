# Exits if this installation has the native libraries of another platform only. Sourced with $home set, before RocksDB
# or a bundled Java runtime is used. bin/slim writes lib/platform; the universal archive does not have that file.
if [ -f "$home/lib/platform" ]; then
  . "$home/lib/scripts/platform.sh"
  read -r installed <"$home/lib/platform"
  if [ "$installed" != "$platform" ]; then
    echo "fairlead: the installation in $home has native libraries only for $installed, but this machine is" \
      "$platform: install the archive for this platform, or the universal archive fairlead-kv-server.tar.gz" >&2
    exit 1
  fi
fi
