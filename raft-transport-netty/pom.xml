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
  <artifactId>raft-transport-netty</artifactId>
  <name>Fairlead :: raft-transport-netty</name>
  <description>The transport between members: Netty, with messages in protobuf.</description>

  <properties>
    <api>io.fairlead.raft.netty</api> <!-- the packages that are a promise: module-info has the same -->
  </properties>

  <dependencies>
    <dependency><groupId>io.fairlead</groupId><artifactId>raft-core</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-classes-epoll</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-x86_64</classifier><scope>runtime</scope></dependency>

    <!-- The wire code is written by hand; generated classes only check it. -->
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-pkitesting</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <resources>
      <resource><directory>src/main/resources</directory></resource>
      <resource><directory>src/main/proto</directory></resource> <!-- the schema, for whoever wants to read frames -->
    </resources>
    <plugins>
      <plugin>
        <!-- As in raft-core: what is exported has javadoc that is complete and holds together. -->
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <compilerArgs combine.children="append">
            <arg>${javac.doclint}</arg>
            <arg>-Xdoclint/package:${api}</arg>
          </compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- generated classes print themselves by reflection -->
          <argLine>@{test.agent} -Xmx${test.heap} -XX:+EnableDynamicAgentLoading --add-exports io.fairlead.raft.netty/io.fairlead.raft.netty.proto=ALL-UNNAMED ${test.jvm}</argLine>
        </configuration>
      </plugin>
      <plugin>
        <groupId>io.github.ascopes</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
        <executions>
          <execution><id>default</id><phase>none</phase></execution>
          <execution><id>for-tests</id><goals><goal>generate-test</goal></goals></execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
