<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.fairlead</groupId>
    <artifactId>fairlead-bom</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>raft-core/bom/pom.xml</relativePath>          <!-- licence, home and the versions of our modules -->
  </parent>
  <artifactId>fairlead-parent</artifactId>
  <packaging>pom</packaging>

  <name>Fairlead</name>
  <description>An embeddable Raft consensus library for the JVM, and an etcd-compatible key-value server. This POM is the parent, with the versions of all that they are built with.</description>

  <modules>
    <module>raft-core/bom</module>
    <module>raft-core</module>
    <module>raft-core/micrometer</module>
    <module>raft-transport-netty</module>
    <module>kv-statemachine</module>
    <module>kv-statemachine/store</module>
    <module>kv-server/console-libraries</module>
    <module>kv-server</module>
    <module>kv-server/cli</module>
    <module>kv-server/quickstart</module>
    <module>kv-server/dist</module>
    <module>kv-server/embedded</module>
    <module>kv-server/rocksdb</module>
    <module>kv-server/spring-boot-starter</module>
    <module>kv-server/client</module>
    <module>kv-server/spring-cloud-starter</module>
    <module>kv-statemachine/store-spring-boot-starter</module>
    <module>jmh-benchmarks</module>
    <module>chaos-tests</module>
    <module>chaos-tests/clients</module>
    <module>docs/api-check</module>
    <module>docs/examples</module>
  </modules>

  <properties>
    <!-- Tests repeat little code, so the optimizing compiler would only take CPU time from them. Huge pages and fewer
         full collections save 6% more. The last two options are for systems without huge pages. -->
    <test.jvm>-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m -XX:+UseSerialGC -XX:MetaspaceSize=256m -XX:+UseTransparentHugePages -XX:+IgnoreUnrecognizedVMOptions -Xlog:pagesize=off</test.jvm>
    <test.heap>768m</test.heap>
    <test.agent/>
    <!-- Test JVMs of one module. Each must warm up again, so only the modules that the others wait for get two. -->
    <forkCount>1</forkCount>
    <forkCount.large>2</forkCount.large>
    <test.timeout>4m</test.timeout>                             <!-- for each test method -->
    <!-- Seconds for each test JVM. It also ends code that JUnit's timeout does not cover, such as constructors. -->
    <surefire.timeout>1800</surefire.timeout>
    <test.quiet>true</test.quiet>                               <!-- test output goes to target/surefire-reports -->
    <excludedGroups>extended,exhaustive</excludedGroups>        <!-- the profiles of these names run them -->
    <alone.phase>none</alone.phase>                             <!-- when kv-server runs the tests with the tag "alone" -->
    <api.except/>
    <api.exposed/>
    <japicmp.skip>false</japicmp.skip>
    <released.modules>.*</released.modules>                     <!-- a pattern for the artifacts that the release has -->
    <released.version>0.1.0-SNAPSHOT</released.version>
    <archives.phase>none</archives.phase>                       <!-- see the profile "packages" -->
    <sbom.phase>none</sbom.phase>
    <javac.doclint>-Xdoclint:none</javac.doclint>
    <javadoc.strict>false</javadoc.strict>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-01T00:00:00Z</project.build.outputTimestamp> <!-- makes builds reproducible; the release date -->

    <asm.version>9.10.1</asm.version>
    <assertj.version>3.27.7</assertj.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <awaitility.version>4.3.0</awaitility.version>
    <archunit.version>1.5.1</archunit.version>
    <errorprone.version>2.42.0</errorprone.version>             <!-- the last one that runs on JDK 17 -->
    <errorprone.annotations.version>2.50.0</errorprone.annotations.version>
    <grpc.version>1.85.1</grpc.version>                         <!-- tests only: through jetcd -->
    <guava.version>33.6.0-jre</guava.version>
    <pcollections.version>4.0.2</pcollections.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <jacoco.version>0.8.16</jacoco.version>
    <jetcd.version>0.8.7</jetcd.version>
    <jmh.version>1.37</jmh.version>
    <jqwik.version>1.9.3</jqwik.version>                        <!-- pinned: the enforcer bans later ones -->
    <jspecify.version>1.0.1</jspecify.version>
    <junit.version>6.1.3</junit.version>
    <logback.version>1.6.10</logback.version>
    <micrometer.version>1.16.10</micrometer.version>
    <netty.version>4.2.22.Final</netty.version>
    <nullaway.version>0.14.3</nullaway.version>
    <nullaway.jspecify>false</nullaway.jspecify>
    <palantir-format.version>2.103.0</palantir-format.version>
    <java-diff-utils.version>4.18</java-diff-utils.version>
    <juniversalchardet.version>2.5.2</juniversalchardet.version>
    <jose4j.version>0.9.7</jose4j.version>
    <nimbus-oidc.version>11.39.1</nimbus-oidc.version>
    <picocli.version>4.7.7</picocli.version>
    <snakeyaml.version>2.5</snakeyaml.version>
    <jackson.version>2.22.4</jackson.version>
    <opentelemetry.version>1.69.1</opentelemetry.version>
    <prometheus.version>1.9.0</prometheus.version>
    <protobuf.version>4.36.2</protobuf.version>                 <!-- the same for protoc -->
    <rocksdb.version>11.8.1</rocksdb.version>
    <slf4j.version>2.0.20</slf4j.version>
    <vertx.version>5.0.12</vertx.version>
    <vertx.tests.version>5.0.7</vertx.tests.version>            <!-- tests only: the clients of etcd and Consul -->
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- Netty before Vert.x and gRPC: the first import wins. -->
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-bom</artifactId><version>${grpc.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-bom</artifactId><version>${protobuf.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>

      <!-- Pinned so that dependencyConvergence passes under gRPC. -->
      <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId><version>${errorprone.annotations.version}</version></dependency>
      <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId><version>${guava.version}</version></dependency>

      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcutil-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>com.fasterxml.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.grack</groupId><artifactId>nanojson</artifactId><version>1.10</version></dependency>
      <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId><version>${snakeyaml.version}</version></dependency>
      <dependency><groupId>com.github.albfernandez</groupId><artifactId>juniversalchardet</artifactId><version>${juniversalchardet.version}</version></dependency>
      <dependency><groupId>io.github.java-diff-utils</groupId><artifactId>java-diff-utils</artifactId><version>${java-diff-utils.version}</version></dependency>
      <dependency><groupId>org.bitbucket.b_c</groupId><artifactId>jose4j</artifactId><version>${jose4j.version}</version></dependency>
      <dependency>
        <groupId>com.nimbusds</groupId><artifactId>oauth2-oidc-sdk</artifactId><version>${nimbus-oidc.version}</version>
        <exclusions>
          <!-- Its JSON parser needs ASM only to map beans. -->
          <exclusion><groupId>org.ow2.asm</groupId><artifactId>asm</artifactId></exclusion>
          <exclusion><groupId>com.github.stephenc.jcip</groupId><artifactId>jcip-annotations</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><version>${rocksdb.version}</version></dependency>
      <dependency><groupId>io.vertx</groupId><artifactId>vertx-core</artifactId><version>${vertx.version}</version></dependency>
      <dependency><groupId>io.vertx</groupId><artifactId>vertx-grpc-common</artifactId><version>${vertx.tests.version}</version></dependency>
      <dependency><groupId>io.vertx</groupId><artifactId>vertx-grpc-client</artifactId><version>${vertx.tests.version}</version></dependency>
      <dependency><groupId>io.vertx</groupId><artifactId>vertx-grpc</artifactId><version>${vertx.tests.version}</version></dependency>
      <dependency><groupId>io.vertx</groupId><artifactId>vertx-consul-client</artifactId><version>${vertx.tests.version}</version></dependency>
      <dependency>
        <groupId>com.ecwid.consul</groupId><artifactId>consul-api</artifactId><version>1.4.5</version> <!-- what Spring Cloud Consul 4 has -->
        <exclusions><exclusion><groupId>commons-logging</groupId><artifactId>commons-logging</artifactId></exclusion></exclusions>
      </dependency>
      <dependency>
        <groupId>com.alibaba.nacos</groupId><artifactId>nacos-client</artifactId><version>3.2.1</version>
        <exclusions> <!-- they change how the program logs -->
          <exclusion><groupId>com.alibaba.nacos</groupId><artifactId>logback-adapter</artifactId></exclusion>
          <exclusion><groupId>com.alibaba.nacos</groupId><artifactId>nacos-logback-adapter-12</artifactId></exclusion>
          <exclusion><groupId>com.alibaba.nacos</groupId><artifactId>nacos-log4j2-adapter</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>dnsjava</groupId><artifactId>dnsjava</artifactId><version>3.7.1</version></dependency>
      <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId><version>1.8</version></dependency>
      <dependency><groupId>org.apache.curator</groupId><artifactId>curator-x-discovery</artifactId><version>5.9.0</version></dependency>
      <dependency>
        <groupId>org.apache.zookeeper</groupId><artifactId>zookeeper</artifactId><version>3.9.6</version>
        <exclusions><exclusion><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>org.apache.curator</groupId><artifactId>curator-test</artifactId><version>5.9.0</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>jcl-over-slf4j</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>io.vertx</groupId><artifactId>vertx-web</artifactId><version>${vertx.tests.version}</version></dependency>
      <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId><version>${micrometer.version}</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-core</artifactId><version>${prometheus.version}</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-textformats</artifactId><version>${prometheus.version}</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-instrumentation-jvm</artifactId><version>${prometheus.version}</version></dependency>
      <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-sdk</artifactId><version>${opentelemetry.version}</version></dependency>
      <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-exporter-otlp</artifactId><version>${opentelemetry.version}</version></dependency>
      <dependency><groupId>org.pcollections</groupId><artifactId>pcollections</artifactId><version>${pcollections.version}</version></dependency>
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
      <dependency><groupId>org.jacoco</groupId><artifactId>org.jacoco.agent</artifactId><version>${jacoco.version}</version><classifier>runtime</classifier></dependency>
      <dependency><groupId>org.jacoco</groupId><artifactId>org.jacoco.core</artifactId><version>${jacoco.version}</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><version>${jqwik.version}</version></dependency>
      <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><version>${awaitility.version}</version></dependency>
      <dependency><groupId>io.etcd</groupId><artifactId>jetcd-core</artifactId><version>${jetcd.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version></plugin>
        <plugin><artifactId>maven-site-plugin</artifactId><version>3.22.0</version></plugin>
        <plugin><artifactId>maven-source-plugin</artifactId><version>3.4.0</version></plugin>
        <plugin><artifactId>maven-javadoc-plugin</artifactId><version>3.12.0</version></plugin>
        <plugin><artifactId>maven-failsafe-plugin</artifactId><version>3.6.1</version></plugin>
        <plugin><artifactId>maven-assembly-plugin</artifactId><version>3.8.0</version></plugin>
        <plugin><artifactId>maven-antrun-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>3.10.3</version>
          <configuration>
            <protocVersion>${protobuf.version}</protocVersion>
            <sourceDirectories><sourceDirectory>src/main/proto</sourceDirectory></sourceDirectories>
          </configuration>
          <executions><execution><goals><goal>generate</goal></goals></execution></executions>
        </plugin>
        <plugin>
          <!-- Fails where a program that was written against a release would break. -->
          <groupId>com.github.siom79.japicmp</groupId>
          <artifactId>japicmp-maven-plugin</artifactId>
          <version>0.26.2</version>
          <configuration>
            <newVersion><file><path>${project.build.directory}/${project.build.finalName}.jar</path></file></newVersion>
            <parameter>
              <includes>${api}${api.exposed}</includes>
              <excludes>${api.except}</excludes>
              <includeExclusively>true</includeExclusively>     <!-- not the packages below them -->
              <breakBuildOnBinaryIncompatibleModifications>true</breakBuildOnBinaryIncompatibleModifications>
              <breakBuildOnSourceIncompatibleModifications>true</breakBuildOnSourceIncompatibleModifications>
              <!-- An abstract method gets a default when it is deprecated, so that new programs need not implement it. -->
              <overrideCompatibilityChangeParameters>
                <overrideCompatibilityChangeParameter>
                  <compatibilityChange>METHOD_ABSTRACT_NOW_DEFAULT</compatibilityChange>
                  <binaryCompatible>true</binaryCompatible>
                  <sourceCompatible>true</sourceCompatible>
                  <semanticVersionLevel>MINOR</semanticVersionLevel>
                </overrideCompatibilityChangeParameter>
              </overrideCompatibilityChangeParameters>
              <ignoreMissingClassesByRegularExpressions>
                <!-- The released kv-server jars contain the tools, whose library it no longer depends on. -->
                <expression>picocli\..*</expression>
                <!-- The new store is compared before it is shaded. -->
                <expression>io\.fairlead\.store\.shaded\..*</expression>
              </ignoreMissingClassesByRegularExpressions>
              <onlyModified>true</onlyModified>
              <skipHtmlReport>true</skipHtmlReport>
              <skipXmlReport>true</skipXmlReport>
            </parameter>
          </configuration>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <configuration>
            <java>
              <includes><include>src/*/java/**/*.java</include></includes>
              <palantirJavaFormat><version>${palantir-format.version}</version></palantirJavaFormat>
              <removeUnusedImports/>
              <formatAnnotations/>
            </java>
          </configuration>
        </plugin>
        <plugin>
          <!-- The SBOM of a package that contains other projects' code. -->
          <groupId>org.cyclonedx</groupId>
          <artifactId>cyclonedx-maven-plugin</artifactId>
          <version>2.9.3</version>
          <configuration>
            <outputDirectory>${project.build.outputDirectory}/META-INF/sbom</outputDirectory>
            <outputName>${project.artifactId}.cdx</outputName>
            <outputFormat>json</outputFormat>
            <skipNotDeployed>false</skipNotDeployed>
          </configuration>
          <executions><execution><id>sbom</id><phase>${sbom.phase}</phase><goals><goal>makeBom</goal></goals></execution></executions>
        </plugin>
        <plugin><artifactId>maven-shade-plugin</artifactId><version>3.6.2</version></plugin>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <parameters>true</parameters>
            <compilerArgs>
              <!-- Inline string concatenation: invokedynamic adds 10% to the startup time. -->
              <arg>-XDstringConcat=inline</arg>
            </compilerArgs>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>build-rules</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireMavenVersion><version>[3.8.7,)</version></requireMavenVersion>
                <requireJavaVersion><version>[17,)</version></requireJavaVersion>
                <requirePluginVersions/>
                <banDuplicatePomDependencyVersions/>
                <dependencyConvergence/>
                <bannedDependencies>
                  <excludes>
                    <exclude>commons-logging:commons-logging</exclude>
                    <exclude>log4j:log4j</exclude>
                    <exclude>junit:junit</exclude>
                    <exclude>net.jqwik:*:[1.10.0,)</exclude> <!-- pinned to 1.9.3 -->
                  </excludes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-resources-plugin</artifactId>
        <executions>
          <execution>
            <id>license</id>
            <phase>process-resources</phase>
            <goals><goal>copy-resources</goal></goals>
            <configuration>
              <outputDirectory>${project.build.outputDirectory}/META-INF</outputDirectory>
              <resources><resource><directory>${maven.multiModuleProjectDirectory}</directory><includes><include>LICENSE</include></includes></resource></resources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>3.6.1</version>
        <configuration>
          <argLine>@{test.agent} -Xmx${test.heap} -XX:+EnableDynamicAgentLoading -Dfairlead.connectOnlyToLoopback=true "-Dcheckout=${maven.multiModuleProjectDirectory}" ${test.jvm}</argLine>
          <redirectTestOutputToFile>${test.quiet}</redirectTestOutputToFile>
          <statelessTestsetInfoReporter><disable>${test.quiet}</disable></statelessTestsetInfoReporter>
          <properties>
            <!-- Without SEPARATE_THREAD, a timeout only interrupts the test, which join() and busy loops ignore. -->
            <configurationParameters>
              junit.jupiter.execution.timeout.default = ${test.timeout}
              junit.jupiter.execution.timeout.thread.mode.default = SEPARATE_THREAD
              junit.jupiter.execution.timeout.mode = disabled_on_debug
              junit.jupiter.extensions.autodetection.enabled = true
              junit.jupiter.extensions.autodetection.include = io.fairlead.*
              jqwik.database = target/jqwik-database
            </configurationParameters>
          </properties>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Mutation testing with PIT; the modules select the classes and the tests. See docs/testing/mutants.md. -->
      <id>mutation</id>
      <properties>
        <excludedGroups>exhaustive</excludedGroups>
        <mutation.threads>2</mutation.threads>
        <mutation.timeout>8000</mutation.timeout> <!-- milliseconds that a test may take longer than usual -->
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.pitest</groupId>
              <artifactId>pitest-maven</artifactId>
              <version>1.30.2</version>
              <dependencies>
                <dependency><groupId>org.pitest</groupId><artifactId>pitest-junit5-plugin</artifactId><version>1.2.3</version></dependency>
              </dependencies>
              <configuration>
                <targetClasses>${mutate}</targetClasses>
                <targetTests>${mutation.tests}</targetTests>
                <!-- A slow test would run again for each mutation that no quick test detects. -->
                <excludedTestClasses>${mutation.slowTests}</excludedTestClasses>
                <mutators>REMOVE_CONDITIONALS,CONDITIONALS_BOUNDARY,VOID_METHOD_CALLS,MATH,TRUE_RETURNS,FALSE_RETURNS,PRIMITIVE_RETURNS</mutators>
                <avoidCallsTo>org.slf4j,io.fairlead.raft.core.Invariant</avoidCallsTo>
                <threads>${mutation.threads}</threads>
                <timeoutConstant>${mutation.timeout}</timeoutConstant>
                <outputFormats>XML,HTML</outputFormats>
                <timestampedReports>false</timestampedReports>
                <!-- Writes the mutated classes, so that the simulator can run on them. -->
                <features>+EXPORT</features>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <profile>
      <!-- Adds the archives and SBOMs, which no quick test needs. A build that skips the tests is run for its packages. -->
      <id>packages</id>
      <activation><property><name>skipTests</name></property></activation>
      <properties>
        <archives.phase>package</archives.phase>
        <sbom.phase>prepare-package</sbom.phase>
      </properties>
    </profile>
    <profile>
      <!-- Adds the source and Javadoc jars that Maven Central requires. -->
      <id>release</id>
      <properties>
        <archives.phase>package</archives.phase>
        <sbom.phase>prepare-package</sbom.phase>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-source-plugin</artifactId>
            <executions><execution><id>sources</id><goals><goal>jar-no-fork</goal></goals></execution></executions>
          </plugin>
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <configuration>
              <additionalJOption>-J-Dfile.encoding=UTF-8</additionalJOption> <!-- otherwise some sources are read in the locale's encoding -->
              <quiet>true</quiet>
              <doclint>all,-missing</doclint>
              <failOnWarnings>${javadoc.strict}</failOnWarnings>
              <bottom>Apache License, Version 2.0</bottom>      <!-- without it, the year of the build -->
            </configuration>
            <executions><execution><id>javadoc</id><goals><goal>jar</goal></goals></execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Compares the API with that of a released build, whose jars are in the folder -Dreleased=..., and fails where a program would break. -->
      <id>released</id>
      <activation><property><name>released</name></property></activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-enforcer-plugin</artifactId>
            <executions>
              <execution>
                <id>release-exists</id>
                <inherited>false</inherited>
                <goals><goal>enforce</goal></goals>
                <configuration>
                  <rules><requireFilesExist><files><file>${released}/raft-core-${released.version}.jar</file></files></requireFilesExist></rules>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>com.github.siom79.japicmp</groupId>
            <artifactId>japicmp-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>api</id>
                <phase>package</phase>
                <goals><goal>cmp</goal></goals>
                <configuration>
                  <parameter><includeModules><includeModule>${released.modules}</includeModule></includeModules></parameter>
                  <oldVersion><file><path>${released}/${project.artifactId}-${released.version}.jar</path></file></oldVersion>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- The formatter check, Error Prone and NullAway. Only this build fails on a compiler warning. Use it with "clean". -->
      <id>lint</id>
      <properties>
        <javac.doclint>-Xdoclint:all/protected</javac.doclint>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <compilerArgs combine.children="append">
                  <arg>-Xlint:all,-processing,-requires-automatic,-requires-transitive-automatic</arg>
                  <arg>-Werror</arg>
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                  <!-- Identity is compared on purpose where it is compared; the newest Error Prone would have it annotated each time. -->
                  <!-- InlineMeSuggester asks for an annotation on deprecated methods, which would be a dependency of raft-core. -->
                  <arg>-Xplugin:ErrorProne -XepDisableWarningsInGeneratedCode -XepExcludedPaths:.*/target/generated-.* -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=${nullaway.jspecify} -Xep:ReferenceEquality:OFF -Xep:AnnotateFormatMethod:OFF -Xep:InlineMeSuggester:OFF</arg>
                </compilerArgs>
                <annotationProcessorPaths>
                  <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></path>
                  <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
                </annotationProcessorPaths>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
        <plugins>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <executions><execution><id>format</id><phase>validate</phase><goals><goal>check</goal></goals></execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- The second tier: slow tests, and those that need more than a JDK. No tier repeats another; see CONTRIBUTING.md. -->
      <id>extended</id>
      <properties>
        <groups>extended</groups>
        <excludedGroups>exhaustive,alone</excludedGroups>
        <alone.phase>test</alone.phase>
        <!-- These tests wait for timeouts about half of the time. -->
        <forkCount>3</forkCount>
        <forkCount.large>4</forkCount.large>
        <test.heap>3g</test.heap>
        <test.timeout>12m</test.timeout>
        <surefire.timeout>3600</surefire.timeout>
      </properties>
    </profile>
    <profile>
      <!-- The third tier: tests of what rarely changes, such as older releases, mutants and containers. -->
      <id>exhaustive</id>
      <properties>
        <groups>exhaustive</groups>
        <excludedGroups>alone</excludedGroups>
        <alone.phase>test</alone.phase>
        <forkCount>2</forkCount>
        <test.heap>3g</test.heap>
        <test.timeout>12m</test.timeout>
        <surefire.timeout>3600</surefire.timeout>
      </properties>
    </profile>
    <profile>
      <!-- Writes the line coverage of each module by its own tests to target/site/jacoco. -->
      <id>coverage</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <version>${jacoco.version}</version>
            <configuration>
              <propertyName>test.agent</propertyName>
              <includes><include>io/fairlead/**</include></includes>
              <excludes><exclude>**/proto/**</exclude><exclude>**/jmh_generated/**</exclude></excludes>
            </configuration>
            <executions><execution><goals><goal>prepare-agent</goal><goal>report</goal></goals></execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- A test that is named with -Dtest runs regardless of its tag, and prints its output. -->
      <id>named-tests</id>
      <activation><property><name>test</name></property></activation>
      <properties>
        <groups/>
        <excludedGroups/>
        <alone.phase>none</alone.phase>
        <test.heap>3g</test.heap>
        <test.quiet>false</test.quiet>
        <test.timeout>12m</test.timeout>
        <surefire.timeout>0</surefire.timeout>
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests> <!-- most modules do not have the test -->
      </properties>
    </profile>
    <profile>
      <!-- For running one test after an edit: compiles only the changed files, and not the files that use them. -->
      <id>fast</id>
      <properties>
        <maven.compiler.useIncrementalCompilation>false</maven.compiler.useIncrementalCompilation>
        <enforcer.skip>true</enforcer.skip>
        <protobuf.skip>true</protobuf.skip>
        <forkCount.large>1</forkCount.large>
      </properties>
    </profile>
    <profile>
      <!-- Other Raft libraries, to be measured beside this one; kept out of every other build. -->
      <id>peers</id>
      <modules>
        <module>jmh-benchmarks/peers</module>
      </modules>
    </profile>
    <profile>
      <!-- Releases are built with Java 17. A warning of a newer Javadoc must not stop a user's build. -->
      <id>release-jdk</id>
      <activation><jdk>[17,18)</jdk></activation>
      <properties>
        <javadoc.strict>true</javadoc.strict>
      </properties>
    </profile>
    <profile>
      <!-- Checks that running servers behave like etcd. Everything is compiled, and no other test runs. -->
      <id>conformance</id>
      <properties>
        <maven.test.skip>true</maven.test.skip>                 <!-- but not in kv-server -->
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-enforcer-plugin</artifactId>
            <executions>
              <execution>
                <id>endpoints-are-given</id>
                <goals><goal>enforce</goal></goals>
                <configuration>
                  <rules>
                    <requireProperty>
                      <property>endpoints</property>
                      <message>Which servers? Name them: -Dendpoints=host:port[,host:port...]</message>
                    </requireProperty>
                  </rules>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>newest-checks</id>
      <activation><jdk>[22,)</jdk></activation>
      <properties>
        <errorprone.version>2.50.0</errorprone.version>         <!-- needs JDK 21 -->
        <nullaway.jspecify>true</nullaway.jspecify>             <!-- generics too; needs JDK 22, or 17.0.19 / 21.0.8 with a flag -->
      </properties>
    </profile>
  </profiles>
</project>
