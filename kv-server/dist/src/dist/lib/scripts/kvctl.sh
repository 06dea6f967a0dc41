# JVM options for a fast start of kvctl. Sourced with $home set. Sets $java, the class path, $options (a list of options
# that contain no spaces), and $shared, $natives and $log (one option each).
java=${JAVA_HOME:+$JAVA_HOME/bin/}java
[ ! -x "$home/java/bin/java" ] || java=$home/java/bin/java
classes=$home/lib/kvctl.jsa
checked=
[ ! -s "$classes" ] || read -r checked <"$home/lib/kvctl.java" || checked=
if [ "$checked" -ef "$(command -v "$java")" ]; then # the same file, by any path
  # bin/faster-start has already checked this Java. Skipping the check saves 0.1 s.
  . "$home/lib/scripts/locale.sh"
  CLASSPATH=$(printf '%s:' "$home"/lib/*.jar)
  CLASSPATH=${CLASSPATH%:}
  export CLASSPATH
  natives=-Djava.library.path=$home/lib/native:$home/lib/native/META-INF/native
  shared=-XX:SharedArchiveFile=$classes
else
  . "$home/lib/scripts/java.sh"
  shared=-Xshare:auto
fi
# picocli comes first: some of its classes cannot be archived, and loading them would open every jar before it.
CLASSPATH=$(printf '%s:' "$home"/lib/picocli-*.jar)$CLASSPATH
log=-Dlogback.configurationFile=$home/conf/logback-tools.xml
# A command is short and uses one connection, so the optimizing compiler and buffer pools do not pay off. The Netty
# options avoid a scan of the network interfaces and the loading of Java Flight Recorder.
options="-Xlog:cds*=off -Xshare:auto -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dio.netty.machineId=00:00:00:00:00:01"
options="$options -Dio.netty.processId=1 -Dio.netty.allocator.type=unpooled -Dio.netty.leakDetection.level=disabled"
options="$options -Dio.netty.jfr.enabled=false -XX:-UsePerfData -XX:CompileThresholdScaling=4"
# Stops picocli from searching all jars for Groovy, and from loading types that no option uses.
options="$options -Dpicocli.disable.closures=true -Dpicocli.converters.excludes=java.sql.+,java.time..+"
