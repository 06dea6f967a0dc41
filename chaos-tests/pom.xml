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
  <artifactId>chaos-tests</artifactId>
  <name>Fairlead :: chaos-tests</name>
  <description>The deterministic simulator, the test kit and the fault-injection suite.</description>

  <properties>
    <api>io.fairlead.chaos,io.fairlead.chaos.check,io.fairlead.chaos.kit</api> <!-- the packages that are a promise -->
  </properties>

  <dependencies>
    <!-- Users of the test kit get raft-core alone; what is optional serves bin/chaos and this module's own tests. -->
    <dependency><groupId>io.fairlead</groupId><artifactId>raft-core</artifactId></dependency>
    <dependency><groupId>io.fairlead</groupId><artifactId>raft-transport-netty</artifactId><optional>true</optional></dependency>
    <dependency><groupId>io.fairlead</groupId><artifactId>kv-statemachine</artifactId><optional>true</optional></dependency>
    <dependency><groupId>io.fairlead</groupId><artifactId>kv-server</artifactId><optional>true</optional></dependency>
    <dependency><groupId>io.fairlead</groupId><artifactId>fairlead-store</artifactId><version>${project.version}</version><optional>true</optional></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><optional>true</optional></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId><optional>true</optional></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.pcollections</groupId><artifactId>pcollections</artifactId><optional>true</optional></dependency>
    <!-- Released builds run on this module's class path, and need these two. -->
    <dependency><groupId>io.vertx</groupId><artifactId>vertx-grpc-client</artifactId><scope>runtime</scope><optional>true</optional></dependency>
    <dependency><groupId>io.vertx</groupId><artifactId>vertx-grpc-server</artifactId><version>${vertx.tests.version}</version><scope>runtime</scope><optional>true</optional></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><optional>true</optional></dependency>
    <dependency><groupId>io.etcd</groupId><artifactId>jetcd-core</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper</artifactId><optional>true</optional></dependency>
    <!-- The classes that jetcd is made of have annotations that javac wants to look up. -->
    <dependency><groupId>com.alibaba.nacos</groupId><artifactId>nacos-client</artifactId><optional>true</optional></dependency>
    <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.jacoco</groupId><artifactId>org.jacoco.agent</artifactId><classifier>runtime</classifier><optional>true</optional></dependency>
    <dependency><groupId>org.jacoco</groupId><artifactId>org.jacoco.core</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId><scope>compile</scope><optional>true</optional></dependency>

    <dependency><groupId>io.fairlead</groupId><artifactId>fairlead-cli</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-pkitesting</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- As in raft-core: the test kit, and the simulations behind it, have javadoc that is complete and holds together. -->
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <compilerArgs combine.children="append">
            <arg>${javac.doclint}</arg>
            <arg>-Xdoclint/package:io.fairlead.chaos,io.fairlead.chaos.kit</arg>
            <arg>-Xlint:-classfile</arg> <!-- as in kv-server -->
          </compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <!-- What javadoc would leave out by itself if there were a module-info. -->
        <artifactId>maven-javadoc-plugin</artifactId>
        <configuration>
          <sourceFileIncludes>io/fairlead/chaos/*.java,io/fairlead/chaos/check/*.java,io/fairlead/chaos/kit/*.java</sourceFileIncludes>
          <legacyMode>true</legacyMode> <!-- on the class path, to which the plugin then does not add what is left out -->
          <additionalOptions>--source-path '${project.basedir}/src/main/java'</additionalOptions>
        </configuration>
      </plugin>
      <plugin>
        <!-- No module-info: the simulator uses what raft-core does not export, and RocksDB has no module name. -->
        <artifactId>maven-jar-plugin</artifactId>
        <configuration><archive><manifestEntries><Automatic-Module-Name>io.fairlead.chaos</Automatic-Module-Name></manifestEntries></archive></configuration>
      </plugin>
      <plugin>
        <!-- bin/chaos runs from target/lib -->
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.9.0</version>
        <executions>
          <execution>
            <id>class-path-of-the-launcher</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration><outputDirectory>${project.build.directory}/lib</outputDirectory><includeScope>runtime</includeScope></configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- The simulations run long enough for the optimizing compiler, which saves a third of their CPU time. -->
      <id>extended</id>
      <properties>
        <test.jvm>-XX:+UseSerialGC -XX:MetaspaceSize=256m -XX:FreqInlineSize=80 -XX:MaxInlineLevel=5 -XX:InlineSmallCode=700</test.jvm>
        <forkCount>2</forkCount>
      </properties>
    </profile>
    <profile>
      <!-- Looks for broken input; see docs/testing/overview.md. -->
      <id>fuzz</id>
      <properties>
        <fuzz.seconds>60</fuzz.seconds>
        <fuzz.only/>
      </properties>
      <dependencies>
        <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer</artifactId><version>0.30.0</version><scope>test</scope></dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>fuzz</id>
                <phase>integration-test</phase>
                <goals><goal>run</goal></goals>
                <configuration>
                  <target>
                    <java classname="com.code_intelligence.jazzer.Jazzer" classpathref="maven.test.classpath" dir="${project.basedir}" fork="true" failonerror="true">
                      <jvmarg value="-Xmx1g"/>
                      <jvmarg value="-Dfuzz.only=${fuzz.only}"/>
                      <arg value="--target_class=io.fairlead.chaos.input.Fuzzing"/>
                      <arg value="--instrumentation_includes=io.fairlead.**"/>
                      <arg value="--custom_hook_includes=io.fairlead.**"/>
                      <arg value="--instrumentation_excludes=io.fairlead.kv.proto.**:io.fairlead.server.api.proto.**:io.fairlead.server.adapter.xds.proto.**:io.fairlead.server.adapter.nacos.proto.**"/>
                      <arg value="--custom_hook_excludes=io.fairlead.kv.proto.**:io.fairlead.server.api.proto.**:io.fairlead.server.adapter.xds.proto.**:io.fairlead.server.adapter.nacos.proto.**"/>
                      <arg value="--reproducer_path=target"/>
                      <arg value="-artifact_prefix=target/"/>
                      <arg value="-max_total_time=${fuzz.seconds}"/>
                      <arg value="-max_len=4096"/>
                      <arg value="-timeout=60"/>
                      <arg value="-rss_limit_mb=3000"/>
                      <arg value="target/fuzzing"/>
                    </java>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
