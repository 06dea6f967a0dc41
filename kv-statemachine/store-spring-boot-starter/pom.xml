<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.fairlead</groupId>
    <artifactId>fairlead-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>fairlead-store-spring-boot-starter</artifactId>
  <name>Fairlead :: store-spring-boot-starter</name>
  <description>An embedded or connected fairlead-store for Spring Boot 3 and 4, with health, metrics and a ShedLock provider.</description>

  <!-- The module docs/examples runs the tests in src/it, on Spring Boot 4. -->
  <properties>
    <api>io.fairlead.store.spring,io.fairlead.store.shedlock</api>
    <boot3.version>3.5.16</boot3.version>
    <boot4.version>4.1.3</boot4.version>
    <shedlock.version>7.9.0</shedlock.version>
  </properties>

  <dependencies>
    <dependency><groupId>io.fairlead</groupId><artifactId>fairlead-store</artifactId></dependency>

    <!-- The application brings those of these that it wants. The ShedLock provider needs no Spring. -->
    <dependency>
      <groupId>org.springframework.boot</groupId><artifactId>spring-boot-actuator-autoconfigure</artifactId><version>${boot3.version}</version><scope>provided</scope>
      <exclusions><exclusion><groupId>io.micrometer</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency> <!-- health has another package in Boot 4 -->
      <groupId>org.springframework.boot</groupId><artifactId>spring-boot-health</artifactId><version>${boot4.version}</version><scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>net.javacrumbs.shedlock</groupId><artifactId>shedlock-core</artifactId><version>${shedlock.version}</version><scope>provided</scope></dependency>

    <dependency>
      <groupId>io.fairlead</groupId><artifactId>kv-server</artifactId><scope>test</scope>
      <exclusions><exclusion><groupId>ch.qos.logback</groupId><artifactId>*</artifactId></exclusion></exclusions> <!-- too new for Boot 3 -->
    </dependency>
    <dependency>
      <groupId>net.javacrumbs.shedlock</groupId><artifactId>shedlock-spring</artifactId><version>${shedlock.version}</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId><artifactId>spring-boot-test</artifactId><version>${boot3.version}</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency> <!-- the last version that was published -->
      <groupId>net.javacrumbs.shedlock</groupId><artifactId>shedlock-test-support</artifactId><version>6.6.1</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-pkitesting</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <compilerArgs combine.children="append"><arg>-Xlint:-classfile</arg></compilerArgs> <!-- Spring's JSR 305 annotations -->
          <annotationProcessorPaths combine.children="append">  <!-- writes the property metadata for IDEs -->
            <path><groupId>org.springframework.boot</groupId><artifactId>spring-boot-configuration-processor</artifactId><version>${boot3.version}</version></path>
          </annotationProcessorPaths>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration> <!-- these tests run on Boot 3 -->
          <classpathDependencyExcludes>org.springframework.boot:spring-boot-health</classpathDependencyExcludes>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration><archive><manifestEntries><Automatic-Module-Name>io.fairlead.store.spring</Automatic-Module-Name></manifestEntries></archive></configuration>
      </plugin>
    </plugins>
  </build>
</project>
