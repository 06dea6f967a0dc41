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
  <artifactId>examples</artifactId>
  <packaging>pom</packaging>
  <name>Fairlead :: examples</name>
  <description>Builds and tests the examples from outside, against artefacts installed into target/repository.</description>

  <properties>
    <skipTests>false</skipTests>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <!-- What the examples use: built before them, and installed for them. -->
  <dependencies>
    <dependency><groupId>io.fairlead</groupId><artifactId>raft-core</artifactId></dependency>
    <dependency><groupId>io.fairlead</groupId><artifactId>raft-transport-netty</artifactId></dependency>
    <dependency><groupId>io.fairlead</groupId><artifactId>fairlead-store</artifactId></dependency>
    <dependency><groupId>io.fairlead</groupId><artifactId>fairlead-store-spring-boot-starter</artifactId></dependency>
    <dependency><groupId>io.fairlead</groupId><artifactId>fairlead-spring-boot-starter</artifactId></dependency>
    <dependency>
      <groupId>io.fairlead</groupId><artifactId>fairlead-spring-cloud-starter</artifactId>
      <exclusions><exclusion><groupId>org.springframework.cloud</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.fairlead</groupId><artifactId>fairlead-rocksdb</artifactId><version>${project.version}</version><classifier>linux-x86_64</classifier></dependency>
    <dependency><groupId>io.fairlead</groupId><artifactId>chaos-tests</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-invoker-plugin</artifactId>
        <version>3.9.1</version>
        <configuration>
          <projectsDirectory>${project.basedir}</projectsDirectory>
          <pomIncludes><pomInclude>simulation/pom.xml</pomInclude></pomIncludes>
          <cloneProjectsTo>${project.build.directory}/examples</cloneProjectsTo>
          <localRepositoryPath>${project.build.directory}/repository</localRepositoryPath>
          <settingsFile>settings.xml</settingsFile>
          <mergeUserSettings>true</mergeUserSettings>
          <goals><goal>test</goal></goals>
          <mavenOpts>${test.jvm}</mavenOpts>
          <streamLogsOnFailures>true</streamLogsOnFailures>
          <skipInvocation>${skipTests}</skipInvocation>
        </configuration>
        <executions>
          <execution><id>examples</id><goals><goal>install</goal><goal>run</goal></goals></execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- The examples that start processes or Spring applications. -->
      <id>extended</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-invoker-plugin</artifactId>
            <configuration>
              <pomIncludes><pomInclude>*/pom.xml</pomInclude></pomIncludes>
              <pomExcludes><pomExclude>target/pom.xml</pomExclude><pomExclude>simulation/pom.xml</pomExclude></pomExcludes>
              <!-- They run last, when the other core is free. The locks keep two builds from downloading one file. -->
              <parallelThreads>2</parallelThreads>
              <mavenOpts>${test.jvm} -Daether.syncContext.named.factory=file-lock -Daether.syncContext.named.nameMapper=file-gav -Daether.syncContext.named.time=1800</mavenOpts>
            </configuration>
            <executions>
              <execution>
                <id>examples</id>
                <configuration>
                  <properties><argLine>${test.jvm}</argLine></properties>
                </configuration>
              </execution>
              <execution>
                <id>spring-cloud-starter</id>                   <!-- its tests need the installed artifacts too -->
                <goals><goal>run</goal></goals>
                <configuration>
                  <projectsDirectory>${maven.multiModuleProjectDirectory}/kv-server/spring-cloud-starter/src/it</projectsDirectory>
                  <cloneProjectsTo>${project.build.directory}/spring-cloud-starter</cloneProjectsTo>
                </configuration>
              </execution>
              <execution>
                <id>store-spring-boot-starter</id>
                <goals><goal>run</goal></goals>
                <configuration>
                  <projectsDirectory>${maven.multiModuleProjectDirectory}/kv-statemachine/store-spring-boot-starter/src/it</projectsDirectory>
                  <cloneProjectsTo>${project.build.directory}/store-spring-boot-starter</cloneProjectsTo>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
