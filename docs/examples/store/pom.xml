<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>com.example</groupId>
  <artifactId>store</artifactId>
  <version>1</version>
  <description>Three processes that share a map, a lock, a counter and a singleton task.</description>

  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <fairlead.version>0.1.0-SNAPSHOT</fairlead.version>
    <rocksdb.platform>linux-x86_64</rocksdb.platform> <!-- to test on another platform, override it with -Drocksdb.platform= -->
  </properties>

  <dependencies>
    <dependency><groupId>io.fairlead</groupId><artifactId>fairlead-store</artifactId><version>${fairlead.version}</version></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><version>2.0.20</version><scope>runtime</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><version>6.1.3</version><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
      <plugin><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version></plugin>
      <plugin><artifactId>maven-surefire-plugin</artifactId><version>3.6.1</version></plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.9.0</version>
        <executions>
          <execution>
            <id>libraries</id>
            <phase>compile</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration><includeScope>runtime</includeScope><outputDirectory>target/lib</outputDirectory></configuration>
          </execution>
          <execution>
            <!-- Only for the tests, which run the store together with these jars. -->
            <id>other-libraries</id>
            <phase>process-test-resources</phase>
            <goals><goal>copy</goal></goals>
            <configuration>
              <outputDirectory>target/other</outputDirectory>
              <artifactItems>
                <item><groupId>io.fairlead</groupId><artifactId>fairlead-rocksdb</artifactId><version>${fairlead.version}</version><classifier>${rocksdb.platform}</classifier></item>
                <item><groupId>io.fairlead</groupId><artifactId>fairlead-embedded</artifactId><version>${fairlead.version}</version></item>
                <item><groupId>io.fairlead</groupId><artifactId>raft-core</artifactId><version>${fairlead.version}</version></item>
                <item><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>3.25.8</version></item>
                <item><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>4.32.1</version></item>
                <item><groupId>io.netty</groupId><artifactId>netty-common</artifactId><version>4.1.113.Final</version></item>
                <item><groupId>io.netty</groupId><artifactId>netty-buffer</artifactId><version>4.1.113.Final</version></item>
                <item><groupId>io.netty</groupId><artifactId>netty-transport</artifactId><version>4.1.113.Final</version></item>
                <item><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>1.7.36</version></item>
                <item><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><version>1.7.36</version></item>
              </artifactItems>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
