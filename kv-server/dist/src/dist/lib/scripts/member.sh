# Runs a member. Sourced by the start scripts, which set $home, $program (the command name) and $main (the main class).
. "$home/lib/scripts/check-platform.sh"
. "$home/lib/scripts/java.sh"
if [ -s "$archive" ]; then
  classes=-XX:SharedArchiveFile=$archive
fi
umask 077 # The data directory contains all values, so only its owner may read it.
advice="$program: out of memory: the Java heap is too small for the load on this member. Increase the heap"
advice="$advice ($heap MiB by default) with FAIRLEAD_JAVA_OPTS=-Xmx$((2 * heap))m,"
advice="$advice or give the machine or container more memory"
. "$home/lib/scripts/member-options.sh"
# A script's background commands inherit an ignored SIGINT, which Java, unlike etcd, would then ignore too.
signals=
env --default-signal=INT true 2>/dev/null && signals="env --default-signal=INT"
# Java 17 ignores the class archive of a copied installation. -Xlog suppresses the harmless warning.
# shellcheck disable=SC2086
exec $signals "$java" "$defaults" "-Xmx${heap}m" $options "$natives" ${classes:+"$classes" "-Xlog:cds*=off"} \
  "-XX:OnOutOfMemoryError=echo '$advice'" ${FAIRLEAD_JAVA_OPTS:-} \
  ${log:+"-Dlogback.configurationFile=$log"} \
  "$main" "$@"
