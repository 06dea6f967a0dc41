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
  <description>Builds the examples and the starters' test applications from the artifacts in target/central. Run it with .ci/run.</description>

  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.install.skip>true</maven.install.skip>
  </properties>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-invoker-plugin</artifactId>
        <version>3.9.1</version>
        <configuration>
          <projectsDirectory>${maven.multiModuleProjectDirectory}</projectsDirectory>
          <settingsFile>settings.xml</settingsFile>
          <filterProperties><released.artifacts>${maven.multiModuleProjectDirectory}/target/central</released.artifacts></filterProperties>
          <cloneProjectsTo>${project.build.directory}/projects</cloneProjectsTo>
          <mergeUserSettings>true</mergeUserSettings>
          <goals><goal>test</goal></goals>
          <parallelThreads>2</parallelThreads>
          <streamLogsOnFailures>true</streamLogsOnFailures>
          <failIfNoProjects>true</failIfNoProjects>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
