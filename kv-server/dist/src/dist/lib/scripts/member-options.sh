# Sets $defaults (one argument) and $options (a list) to the JVM options of a member. Sourced after java.sh.
defaults=@$home/lib/defaults.options
options=$(tr -d '\r' <"$home/conf/jvm.options" | sed '/^ *#/d')
# An upgrade keeps an edited jvm.options, which still lists the defaults of its release. They are not the operator's
# choice, and the serial collector would pause a large heap for longer than an election timeout.
case $options in *-XX:SurvivorRatio=3*)
  options=$(printf '%s\n' "$options" | grep -vxE -e \
    '-XX:(\+UseSerialGC|MinHeapFreeRatio=70|MaxHeapFreeRatio=85|SurvivorRatio=3|TargetSurvivorRatio=90|CompileThresholdScaling=2)' || true)
  ;;
esac
# With four CPUs, the optimizing compiler does not take them from the requests. The operator's options come later, and win.
. "$home/lib/scripts/cpus.sh"
cpus=$(printf '%s\n' "$options ${FAIRLEAD_JAVA_OPTS:-}" | sed -n 's/.*-XX:ActiveProcessorCount=\([0-9][0-9]*\).*/\1/p' | tail -n 1)
[ -n "$cpus" ] || cpus=$(available_cpus /sys/fs/cgroup "$(sed -n 's/^0:://p' /proc/self/cgroup 2>/dev/null || true)")
[ "$cpus" -lt 4 ] || options="-XX:TieredStopAtLevel=4 $options"
# The JVM prints a warning where these two are not supported, so they are not in defaults.options.
. "$home/lib/scripts/platform.sh"
case $platform in
  *-musl) ;;
  linux-*) options="-XX:TrimNativeHeapInterval=2000 $options" ;; # Returns what the compiler and RocksDB have freed.
esac
# Huge pages save a tenth or more of the CPU time in a virtual machine, and cost about 20 MiB.
if [ "$heap" -ge 256 ] && grep -qsE '\[(always|madvise)]' /sys/kernel/mm/transparent_hugepage/enabled; then
  options="-XX:+UseTransparentHugePages $options"
  # G1's hot card cache would take two huge pages. Java 21 has removed it, because it does not pay off.
  [ "$version" -ge 21 ] || options="-XX:G1ConcRSLogCacheSize=0 $options"
fi
