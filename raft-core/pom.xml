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
  <artifactId>raft-core</artifactId>
  <name>Fairlead :: raft-core</name>
  <description>The Raft consensus library: protocol, log and runtime.</description>

  <properties>
    <api>io.fairlead.raft,io.fairlead.raft.message,io.fairlead.raft.session,io.fairlead.raft.spi</api> <!-- the packages that are a promise: module-info has the same -->
    <api.except>io.fairlead.raft.session.Request$*</api.except> <!-- public as members of an interface that nobody else sees -->
    <forkCount>${forkCount.large}</forkCount>
  </properties>

  <dependencies>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>

    <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- What an embedder sees (module-info's exports) has javadoc that is complete and holds together, or the lint build fails. -->
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <compilerArgs combine.children="append">
            <arg>${javac.doclint}</arg>
            <arg>-Xdoclint/package:${api}</arg>
          </compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>core-stays-lean</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <bannedDependencies>
                  <searchTransitive>true</searchTransitive>
                  <excludes><exclude>*:*:*:jar:compile</exclude><exclude>*:*:*:jar:runtime</exclude></excludes>
                  <includes><include>org.slf4j:slf4j-api</include><include>org.jspecify:jspecify</include></includes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>mutation</id>
      <properties>
        <mutate>io.fairlead.raft.core.*,io.fairlead.raft.storage.*</mutate>
        <mutation.tests>io.fairlead.raft.core.*,io.fairlead.raft.storage.*</mutation.tests>
        <mutation.slowTests>*SimulationTest,*FollowerCrashLoopTest</mutation.slowTests>
      </properties>
    </profile>
    <profile>
      <!-- With the profile "mutation": mutates the runtime instead of the consensus core and the log. -->
      <id>mutation-runtime</id>
      <properties>
        <mutate>io.fairlead.raft.runtime.*</mutate>
        <mutation.tests>io.fairlead.raft.runtime.*Test,io.fairlead.raft.RecoveryPlanTest</mutation.tests>
        <!-- Tests with real threads, which notice most mutations only by a timeout. -->
        <mutation.slowTests>*BusyApplierTest,*CounterOnFilesTest,*EmbeddingTest,*FlightRecorderListenerTest,*InitialMembersTest,*GroupLifecycleTest,*GroupTurnoverTest,*InlineSyncPolicyTest,*LeaderChangesTest,*LeaderRequestsTest,*ManyGroupsTest,*MetricsListenerTest,*SingleThreadWorkersTest,*RepairOnFilesTest,*ReplicatedCounterTest,*SessionsOnClusterTest,*SmallHeapTest,*SnapshotTransferTest,*ConcurrentSnapshotTest,*ThreadWorkerTest,*TypedClientTest,*CallbackThreadTest</mutation.slowTests>
      </properties>
    </profile>
  </profiles>
</project>
