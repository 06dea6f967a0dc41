<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.fairlead</groupId>
    <artifactId>fairlead-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>kv-server</artifactId>
  <name>Fairlead :: kv-server</name>
  <description>The service registry and config store: the server process and its protocol adapters.</description>

  <properties>
    <api>io.fairlead.server,io.fairlead.server.embedded</api> <!-- the packages that are a promise -->
    <!-- Internal types that released signatures reach. They keep their names and members. -->
    <api.exposed>,io.fairlead.server.auth.Tokens,io.fairlead.server.consul.ConsulRules,io.fairlead.server.dns.DnsRules,io.fairlead.server.eureka.EurekaRules,io.fairlead.server.nacos.NacosRules,io.fairlead.server.zookeeper.ZooKeeperRules,io.fairlead.server.ops.Figure,io.fairlead.server.members.Members,io.fairlead.server.members.Members$Changed,io.fairlead.server.members.MemberChange*,io.fairlead.server.replica.Audit,io.fairlead.server.replica.Audit$Deed,io.fairlead.server.replica.Barriers,io.fairlead.server.replica.Caller,io.fairlead.server.replica.FloodGate$Lane,io.fairlead.server.replica.Refusals,io.fairlead.server.replica.Replica,io.fairlead.server.replica.Replica$*,io.fairlead.server.replica.ReplicaException*,io.fairlead.server.replica.SlowCalls*,io.fairlead.server.replica.Standing,io.fairlead.server.rpc.CallCounts,io.fairlead.server.rpc.Code,io.fairlead.server.rpc.LongMessage,io.fairlead.server.rpc.Reply,io.fairlead.server.rpc.Requests,io.fairlead.server.rpc.Responses,io.fairlead.server.rpc.Rpc*,io.fairlead.server.rpc.Streaming,io.fairlead.server.rpc.Tracer*,io.fairlead.server.rpc.Unary,io.fairlead.server.tls.Encryption,io.fairlead.server.tls.KeyFiles,io.fairlead.server.tls.OptionFile,io.fairlead.server.tls.TlsRules</api.exposed>
    <api.except>@io.fairlead.server.common.Internal</api.except>
    <forkCount>${forkCount.large}</forkCount>
    <!-- The last packages have short tests. In the file system's order, a long class can run last and alone. -->
    <surefire.runOrder>alphabetical</surefire.runOrder>
  </properties>

  <dependencies>
    <dependency><groupId>io.fairlead</groupId><artifactId>raft-core</artifactId></dependency>
    <dependency><groupId>io.fairlead</groupId><artifactId>raft-transport-netty</artifactId></dependency>
    <dependency><groupId>io.fairlead</groupId><artifactId>kv-statemachine</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java-util</artifactId></dependency>
    <dependency><groupId>io.vertx</groupId><artifactId>vertx-core</artifactId></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.dataformat</groupId><artifactId>jackson-dataformat-toml</artifactId></dependency>
    <dependency><groupId>com.github.albfernandez</groupId><artifactId>juniversalchardet</artifactId></dependency>
    <dependency><groupId>io.github.java-diff-utils</groupId><artifactId>java-diff-utils</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-x86_64</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-aarch_64</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>org.bitbucket.b_c</groupId><artifactId>jose4j</artifactId></dependency>
    <dependency><groupId>com.nimbusds</groupId><artifactId>oauth2-oidc-sdk</artifactId></dependency>
    <dependency><groupId>dnsjava</groupId><artifactId>dnsjava</artifactId></dependency>
    <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-core</artifactId></dependency>
    <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-textformats</artifactId></dependency>
    <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-instrumentation-jvm</artifactId></dependency>
    <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-sdk</artifactId></dependency>
    <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-exporter-otlp</artifactId></dependency>
    <!-- Unused, but programs compile against it through this artifact and fairlead-embedded. -->
    <dependency>
      <groupId>com.google.guava</groupId><artifactId>guava</artifactId>
      <exclusions><exclusion><groupId>com.google.j2objc</groupId><artifactId>j2objc-annotations</artifactId></exclusion></exclusions>
    </dependency>

    <dependency><groupId>io.fairlead</groupId><artifactId>fairlead-console-libraries</artifactId><version>${project.version}</version><type>pom</type><scope>provided</scope></dependency>
    <!-- For those who use @KvCluster, and have it. -->
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>io.etcd</groupId><artifactId>jetcd-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.vertx</groupId><artifactId>vertx-consul-client</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.ecwid.consul</groupId><artifactId>consul-api</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>jcl-over-slf4j</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.alibaba.nacos</groupId><artifactId>nacos-client</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-pkitesting</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.curator</groupId><artifactId>curator-x-discovery</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.curator</groupId><artifactId>curator-test</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-xds</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.ow2.asm</groupId><artifactId>asm</artifactId><version>${asm.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- The console's libraries, as files of our own jar: one place that the server reads, and no jar more to open at a start. -->
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.9.0</version>
        <executions>
          <execution>
            <id>console-libraries</id>
            <phase>process-resources</phase>
            <goals><goal>unpack-dependencies</goal></goals>
            <configuration>
              <outputDirectory>${project.build.directory}/console-libraries</outputDirectory>
              <includes>**/LICENSE,**/htm/*/preact/standalone.module.js,**/diff/*/lib/index.mjs,**/uPlot.esm.js,**/codemirror*/*/dist/index.js,**/lezer*/*/dist/index.js,**/src/style-mod.js,**/find-cluster-break/*/src/index.js,**/marijn*/*/src/index.js,**/w3c-keyname/*/index.js,**/crelt/*/index.js,**/mode/yaml.js,**/mode/javascript.js,**/mode/properties.js,**/mode/toml.js</includes>
              <includeGroupIds>org.mvnpm,org.webjars.npm</includeGroupIds>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>io.github.ascopes</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
      </plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <!-- Vert.x's class files name annotations of a code generator that it does not bring along. -->
          <compilerArgs combine.children="append"><arg>-Xlint:-classfile</arg></compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <execution>
            <!-- A test that asserts response times, or uses the default election timeout, must not share the processors with other tests. -->
            <id>alone</id>
            <phase>${alone.phase}</phase>
            <goals><goal>test</goal></goals>
            <configuration>
              <groups>alone &amp; ${groups}</groups>
              <reportNameSuffix>alone</reportNameSuffix> <!-- a class can have tests in both executions -->
              <excludedGroups>none()</excludedGroups>
              <forkCount>1</forkCount>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- What javadoc would leave out by itself if there were a module-info. -->
        <artifactId>maven-javadoc-plugin</artifactId>
        <configuration>
          <sourceFileIncludes>io/fairlead/server/*.java,io/fairlead/server/embedded/*.java</sourceFileIncludes>
          <legacyMode>true</legacyMode> <!-- on the class path, to which the plugin then does not add what is left out -->
          <additionalOptions>--source-path '${project.basedir}/src/main/java${path.separator}${project.build.directory}/generated-sources/protobuf'</additionalOptions>
        </configuration>
      </plugin>
      <plugin>
        <!-- No module-info: RocksDB has no module name, and the server uses what raft-core and Vert.x do not export. -->
        <artifactId>maven-jar-plugin</artifactId>
        <configuration><archive><manifestEntries><Automatic-Module-Name>io.fairlead.server</Automatic-Module-Name></manifestEntries></archive></configuration>
        <executions>
          <execution>
            <!-- The test fixtures, for the nested modules. It is built even without tests, so that their dependency resolves. -->
            <id>test-fixtures</id>
            <goals><goal>test-jar</goal></goals>
            <configuration>
              <skip>false</skip>
              <includes><include>io/fairlead/server/**</include><include>logback-test.xml</include><include>META-INF/services/*</include></includes>
              <excludes><exclude>**/*Test.class</exclude><exclude>**/*Test$*.class</exclude></excludes>
              <archive combine.self="override"/>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <!-- For Version.build(). The checksum also identifies uncommitted changes, and sources without a Git history. -->
            <id>build-id</id>
            <phase>prepare-package</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <exec executable="git" dir="${project.basedir}/.." outputproperty="build.git" errorproperty="build.git.error" failifexecutionfails="false">
                  <arg line="--git-dir=.git describe --always --dirty --abbrev=10 --exclude=*"/>
                </exec>
                <condition property="build.commit" value="${build.git}" else="unknown"><matches string="${build.git}" pattern="^[0-9a-f]"/></condition>
                <checksum algorithm="SHA-256" totalproperty="build.sources" todir="${project.build.directory}/source-checksums" forceoverwrite="true">
                  <fileset dir="${project.basedir}/.." includes="pom.xml raft-*/pom.xml kv-*/pom.xml kv-server/console-libraries/pom.xml raft-*/src/main/ kv-*/src/main/ kv-server/cli/src/main/ kv-server/dist/src/dist/" excludes="**/*.md"/>
                </checksum>
                <concat destfile="${project.build.directory}/build.txt">
                  <string value="commit ${build.commit}, sources ${build.sources}"/>
                  <filterchain><replaceregex pattern="[0-9a-f]{54}$$" replace=""/></filterchain>
                </concat>
                <!-- Only if it has changed, because a new jar makes all dependent modules compile again. -->
                <copy todir="${project.build.outputDirectory}/io/fairlead/server" overwrite="true">
                  <fileset file="${project.build.directory}/build.txt"><different targetdir="${project.build.outputDirectory}/io/fairlead/server"/></fileset>
                </copy>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>console-libraries</id>
            <phase>process-resources</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <copy todir="${project.build.outputDirectory}/io/fairlead/server/adapter/console/lib">
                  <fileset dir="${project.build.directory}/console-libraries/META-INF/resources"/>
                  <regexpmapper from="^(webjars|_static)/([^/]+)/[^/]+/(.*)$$" to="\2/\3"/>
                </copy>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>conformance</id>
      <properties>
        <maven.test.skip>false</maven.test.skip>
        <excludedGroups/>
        <test>io/fairlead/server/adapter/etcd/conformance/*Test,!InstalledEtcdTest</test>
      </properties>
    </profile>
  </profiles>
</project>
