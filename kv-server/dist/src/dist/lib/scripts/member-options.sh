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
