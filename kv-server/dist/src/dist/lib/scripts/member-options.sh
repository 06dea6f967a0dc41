# Sets $options to the JVM options of a member. Sourced by the other scripts, after java.sh.
options=$(grep -v '^#' "$home/conf/jvm.options")

# Finds the maximum heap in MiB, and what the operator has chosen. As in the JVM, the last option counts.
maximum=$heap own_heap= own_initial= own_collector=yes
for option in $options; do
  [ "$option" != -XX:+UseSerialGC ] || own_collector=
done
for option in ${JDK_JAVA_OPTIONS:-} ${JAVA_TOOL_OPTIONS:-} ${FAIRLEAD_JAVA_OPTS:-} ${_JAVA_OPTIONS:-}; do
  case $option in -XX:[+-]Use*GC) own_collector=yes ;; esac
done
for option in $options ${FAIRLEAD_JAVA_OPTS:-} ${_JAVA_OPTIONS:-}; do
  case $option in
    -XX:-UseSerialGC) own_collector=yes ;;
    -Xms64m) ;;
    -Xms* | -XX:MinHeapSize=* | -XX:InitialHeapSize=*) own_initial=yes ;;
    -Xmx* | -XX:MaxHeapSize=*)
      own_heap=yes size=${option#-Xmx}
      size=${size#*=}
      number=${size%%[!0-9]*}
      case $size in
        *[tT]) maximum=$((${number:-0} * 1048576)) ;;
        *[gG]) maximum=$((${number:-0} * 1024)) ;;
        *[mM]) maximum=${number:-0} ;;
        *[kK]) maximum=$((${number:-0} / 1024)) ;;
        *) maximum=$((${number:-0} / 1048576)) ;;
      esac
      ;;
  esac
done

if [ -n "$own_collector" ] || [ "$maximum" -lt 1000 ]; then
  # A larger initial heap reduces garbage collections. It is not used with a custom heap size, which it might exceed.
  [ -n "$own_heap$own_initial" ] || [ "$heap" -lt 512 ] || options="$options -Xms192m"
elif grep -qs ShenandoahControlThread "${real%/bin/java}"/lib/server/libjvm.*; then
  # The serial collector would pause a large heap for longer than an election timeout.
  options="$options -XX:-UseSerialGC -XX:+UseShenandoahGC -XX:+UnlockExperimentalVMOptions -XX:ShenandoahLearningSteps=0"
  # The heap follows the load, and an idle member returns memory to the operating system.
  [ -n "$own_initial" ] || options="$options -XX:SoftMaxHeapSize=$((96 + maximum / 20))m -Dfairlead.resizeHeap=true"
  options="$options -XX:ShenandoahGuaranteedGCInterval=60000 -XX:ShenandoahUncommitDelay=50000"
  # By default the collector's control thread wakes up so often that it uses 1.5% of a core.
  options="$options -XX:ShenandoahControlIntervalMin=10 -XX:ShenandoahControlIntervalMax=100"
else
  # Oracle's JDK does not include Shenandoah.
  options="$options -XX:-UseSerialGC -XX:+UseG1GC -XX:MaxGCPauseMillis=10 -XX:NewSize=8m -XX:MaxTenuringThreshold=1"
  options="$options -XX:G1MixedGCCountTarget=64 -XX:GCTimeRatio=4 -XX:MinHeapFreeRatio=30 -XX:MaxHeapFreeRatio=60"
fi
