# Builds an image of this distribution. Run it in this directory: docker build -t fairlead .
# Other base images work if they use glibc. JDK needs a shell and jlink; BASE needs only libstdc++.
ARG JDK=docker.io/library/eclipse-temurin:25-jdk
ARG BASE=gcr.io/distroless/cc-debian12

FROM ${JDK} AS build
COPY . /usr/lib/fairlead/
WORKDIR /usr/lib/fairlead
RUN bin/own-java && bin/slim && bin/faster-start
# The final image has no shell, so the JVM arguments of the scripts are written to files.
RUN home=$PWD && . lib/scripts/java.sh \
  && printf '%s\n' "$natives" "-XX:SharedArchiveFile=$archive" "-Xlog:cds*=off" -Dfairlead.image=true "-cp $CLASSPATH" \
    >lib/member.arguments \
  && printf '%s\n' "$(cat lib/defaults.options conf/jvm.options)" "$(cat lib/member.arguments)" \
    io.fairlead.cli.image.ImageLauncher >lib/server.arguments \
  && echo io.fairlead.server.Main >>lib/member.arguments
# The tools inherit the member's _JAVA_OPTIONS. A collector or a maximum heap of their own could conflict with these.
RUN home=$PWD && . lib/scripts/kvctl.sh \
  && printf '%s\n' -XX:+IgnoreUnrecognizedVMOptions -XX:+NeverActAsServerClassMachine -Xms8m -XX:+DisplayVMOutputToStderr \
    -Xlog:disable --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow "$options" \
    | sed 's/-XX:+UseSerialGC//' | tee lib/health.arguments >lib/tools.arguments \
  && printf '%s\n' "$shared" "$natives" "$log" "-cp $CLASSPATH" io.fairlead.cli.image.ImageLauncher >>lib/tools.arguments \
  && printf '%s\n' "-cp $(ls "$PWD"/lib/kv-server-*.jar)" io.fairlead.server.common.HealthProbe >>lib/health.arguments
# Each command becomes a script whose interpreter is Java.
RUN rm -r bin/* lib/scripts && cd bin \
  && echo '#!/usr/lib/fairlead/java/bin/java @/usr/lib/fairlead/lib/server.arguments' | tee kv-server >etcd \
  && sed s/server/tools/ etcd | tee kvctl kv-backup force-new-cluster >raftlog \
  && chmod 755 ./* && mkdir -p /image/usr/local/bin && ln -s "$PWD"/* /image/usr/local/bin/
# The data volume is writable by all users, like /tmp, so that the container can run with any user ID.
RUN mkdir -p /image/usr/lib /image/var/lib/fairlead \
  && chmod 1777 /image/var/lib/fairlead \
  && mv /usr/lib/fairlead /image/usr/lib/

FROM ${BASE}
COPY --from=build /image/ /
# Defaults. Flags and environment variables of the container override them.
ENV ETCD_DATA_DIR=/var/lib/fairlead/data \
    ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:2379 \
    ETCD_LISTEN_PEER_URLS=http://0.0.0.0:2380 \
    ETCD_LISTEN_METRICS_URLS=http://127.0.0.1:2381
ENV LANG=C.UTF-8
USER 65532:0
VOLUME /var/lib/fairlead
EXPOSE 2379 2380
ENTRYPOINT ["/usr/lib/fairlead/java/bin/java", "@/usr/lib/fairlead/lib/defaults.options", \
  "@/usr/lib/fairlead/conf/jvm.options", "@/usr/lib/fairlead/lib/member.arguments"]
HEALTHCHECK --start-period=60s \
  CMD ["/usr/lib/fairlead/java/bin/java", "@/usr/lib/fairlead/lib/health.arguments", "http://127.0.0.1:2381/livez"]
