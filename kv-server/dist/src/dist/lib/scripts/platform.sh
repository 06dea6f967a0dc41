# Sets $platform to the name that the archives use for this machine, such as linux-x86_64 or macos-aarch64.
case $(uname -m) in
  amd64) platform=x86_64 ;;
  arm64) platform=aarch64 ;;
  *) platform=$(uname -m) ;;
esac
case $(uname -s) in
  Linux)
    platform=linux-$platform
    # Checks the C library of a running process, because musl can also be installed on a glibc system.
    if grep -qs ld-musl /proc/self/maps; then platform=$platform-musl; fi
    ;;
  Darwin) platform=macos-$platform ;;
  *) platform=$(uname -s)-$platform ;;
esac
