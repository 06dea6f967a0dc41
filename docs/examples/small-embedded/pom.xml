<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>com.example</groupId>
  <artifactId>small-embedded</artifactId>
  <version>1</version>
  <description>The embedded server with RocksDB for one platform only.</description>

  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <rocksdb.platform>linux-x86_64</rocksdb.platform> <!-- on another platform, override it with -Drocksdb.platform= -->
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.fairlead</groupId><artifactId>fairlead-embedded</artifactId><version>0.1.0-SNAPSHOT</version><scope>test</scope>
      <exclusions>
        <exclusion><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId></exclusion>
        <exclusion><groupId>com.google.guava</groupId><artifactId>guava</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.fairlead</groupId><artifactId>fairlead-rocksdb</artifactId><version>0.1.0-SNAPSHOT</version><scope>test</scope>
      <classifier>${rocksdb.platform}</classifier>
    </dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><version>6.1.3</version><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
      <plugin><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version></plugin>
      <plugin><artifactId>maven-surefire-plugin</artifactId><version>3.6.1</version></plugin>
    </plugins>
  </build>
</project>
