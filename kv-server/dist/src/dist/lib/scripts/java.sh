# Finds Java 17 or newer. Sourced by the other scripts. Sets $java and $heap. If $home is set, also sets $archive, $log
# and the class path.
# Scripts of the source tree also source this file, with a $home that is not built yet or is not a distribution.
[ ! -f "${home:-}/lib/scripts/locale.sh" ] || . "$home/lib/scripts/locale.sh"
java="${JAVA_HOME:+$JAVA_HOME/bin/}java"
if [ -x "${home:-}/java/bin/java" ]; then
  . "$home/lib/scripts/check-platform.sh"
  java=$home/java/bin/java # created by bin/own-java
fi
if ! command -v "$java" >/dev/null 2>&1; then
  echo "fairlead: java not found: install JDK 17 or newer, or set JAVA_HOME" >&2
  exit 1
fi
# Reads the version from the release file if there is one, because 'java -version' takes 0.1 s.
real=$(readlink -f "$(command -v "$java")")
build=$(sed -n 's/^JAVA_RUNTIME_VERSION="\(.*\)"/\1/p' "${real%/bin/java}/release" 2>/dev/null || true)
[ -n "$build" ] || build=$("$java" -version 2>&1 | sed -n 's/.*(build \([^),]*\).*/\1/p' | head -n 1)
version=${build%%[!0-9]*}
if [ "${version:-0}" -lt 17 ]; then
  echo "fairlead: $java is version ${version:-unknown}, but 17 or newer is required: set JAVA_HOME to a newer JDK" >&2
  exit 1
fi
# The class archive that bin/faster-start created for this exact Java build. Another JVM would ignore it with a warning.
archive=${home:+$home/lib/classes-$build.jsa}
# The native libraries are shipped unpacked. Unpacking them at each start would fill the temporary directory, which may
# also be mounted noexec.
natives=${home:+-Djava.library.path=$home/lib/native:$home/lib/native/META-INF/native}

# The order must not change: the class archive is valid for one class path only.
CLASSPATH=${home:+$(printf '%s:' "$home"/lib/*.jar)}
CLASSPATH=${CLASSPATH%:}
export CLASSPATH

# An optional custom logging configuration. See conf/logback-example.xml.
log=${home:+$home/conf/logback.xml}
[ -e "$log" ] || log=

# The maximum heap in MiB: 25% of the memory of the machine or container, from 96 MiB to 2 GiB. The store's data is
# outside the heap.
memory=$(sed -n 's/^MemTotal: *\([0-9]*\) kB$/\1/p' /proc/meminfo 2>/dev/null || true)
memory=$((${memory:-1048576} / 1024))
group=$(sed -n 's/^0:://p' /proc/self/cgroup 2>/dev/null || true)
while :; do
  for file in "/sys/fs/cgroup$group/memory.max" /sys/fs/cgroup/memory/memory.limit_in_bytes; do
    limit=$(cat "$file" 2>/dev/null || true)
    if [ "${limit:-max}" != max ] && [ $((limit / 1048576)) -lt "$memory" ]; then
      memory=$((limit / 1048576))
    fi
  done
  [ -n "${group%/}" ] || break
  group=${group%/*}
done
heap=$((memory / 4))
[ "$heap" -ge 96 ] || heap=96
[ "$heap" -le 2048 ] || heap=2048
