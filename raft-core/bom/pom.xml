<?xml version="1.0" encoding="UTF-8"?>
<!-- For users: import it, and leave out the versions. It is also the parent's parent, or it would inherit, and impose on them, all versions that we build with. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd"
         child.project.url.inherit.append.path="false">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.fairlead</groupId>
  <artifactId>fairlead-bom</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>

  <name>Fairlead :: BOM</name>
  <description>Versions of Fairlead's modules that belong together.</description>
  <url>${fairlead.home}</url>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
      <distribution>repo</distribution>
    </license>
  </licenses>
  <organization>
    <name>Fairlead</name>
    <url>${fairlead.home}</url>
  </organization>
  <developers>
    <developer>
      <name>The maintainers of Fairlead</name>
      <organization>Fairlead</organization>
      <organizationUrl>${fairlead.home}</organizationUrl>
    </developer>
  </developers>
  <scm child.scm.connection.inherit.append.path="false" child.scm.developerConnection.inherit.append.path="false" child.scm.url.inherit.append.path="false">
    <connection>scm:git:${fairlead.home}.git</connection>
    <developerConnection>scm:git:${fairlead.home}.git</developerConnection>
    <url>${fairlead.home}</url>
  </scm>

  <properties>
    <fairlead.home>https://fairlead.invalid/fairlead</fairlead.home> <!-- The repository has no public address yet. What is signed needs one. -->
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.fairlead</groupId><artifactId>raft-core</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.fairlead</groupId><artifactId>raft-transport-netty</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.fairlead</groupId><artifactId>raft-micrometer</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.fairlead</groupId><artifactId>kv-statemachine</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.fairlead</groupId><artifactId>fairlead-store</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.fairlead</groupId><artifactId>fairlead-store-spring-boot-starter</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.fairlead</groupId><artifactId>kv-server</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.fairlead</groupId><artifactId>fairlead-embedded</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.fairlead</groupId><artifactId>fairlead-rocksdb</artifactId><version>${project.version}</version><classifier>linux-x86_64</classifier></dependency>
      <dependency><groupId>io.fairlead</groupId><artifactId>fairlead-rocksdb</artifactId><version>${project.version}</version><classifier>linux-aarch_64</classifier></dependency>
      <dependency><groupId>io.fairlead</groupId><artifactId>fairlead-rocksdb</artifactId><version>${project.version}</version><classifier>linux-x86_64-musl</classifier></dependency>
      <dependency><groupId>io.fairlead</groupId><artifactId>fairlead-rocksdb</artifactId><version>${project.version}</version><classifier>linux-aarch_64-musl</classifier></dependency>
      <dependency><groupId>io.fairlead</groupId><artifactId>fairlead-rocksdb</artifactId><version>${project.version}</version><classifier>osx-x86_64</classifier></dependency>
      <dependency><groupId>io.fairlead</groupId><artifactId>fairlead-rocksdb</artifactId><version>${project.version}</version><classifier>osx-aarch_64</classifier></dependency>
      <dependency><groupId>io.fairlead</groupId><artifactId>fairlead-rocksdb</artifactId><version>${project.version}</version><classifier>windows-x86_64</classifier></dependency>
      <dependency><groupId>io.fairlead</groupId><artifactId>fairlead-spring-boot-starter</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.fairlead</groupId><artifactId>fairlead-client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.fairlead</groupId><artifactId>fairlead-spring-cloud-starter</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.fairlead</groupId><artifactId>chaos-tests</artifactId><version>${project.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><artifactId>maven-deploy-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><artifactId>maven-enforcer-plugin</artifactId><version>3.7.0</version></plugin>
        <!-- Not used here. But where all is built this is the first project, in which Maven looks for what spotless:apply means. -->
        <plugin><groupId>com.diffplug.spotless</groupId><artifactId>spotless-maven-plugin</artifactId><version>3.11.0</version></plugin>
      </plugins>
    </pluginManagement>
  </build>

  <profiles>
    <profile>
      <!-- What Maven Central takes, as files below target/central; nothing is uploaded. See CONTRIBUTING.md. -->
      <id>release</id>
      <properties>
        <altDeploymentRepository>central::file://${maven.multiModuleProjectDirectory}/target/central</altDeploymentRepository>
        <deployAtEnd>true</deployAtEnd> <!-- The BOM is built before the parent, whose "clean" deletes that directory. -->
      </properties>
    </profile>
    <profile>
      <!-- Signs, and refuses what Central would refuse, or could not be built again with the same bytes. -->
      <id>signed</id>
      <activation><property><name>gpg.keyname</name></property></activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-enforcer-plugin</artifactId>
            <executions>
              <execution>
                <id>fit-for-central</id>
                <goals><goal>enforce</goal></goals>
                <configuration>
                  <rules>
                    <requireReleaseVersion><message>A snapshot is no release: set the version.</message></requireReleaseVersion>
                    <requireProperty>
                      <property>fairlead.home</property>
                      <regex>https://(?!.*\.invalid/).+</regex>
                      <regexMessage>Say in raft-core/bom/pom.xml where the repository is: fairlead.home is ${fairlead.home}.</regexMessage>
                    </requireProperty>
                    <requireJavaVersion><version>[17,18)</version><message>Releases are built with Java 17.</message></requireJavaVersion>
                  </rules>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-gpg-plugin</artifactId>
            <version>3.2.8</version>
            <executions>
              <execution><id>sign</id><goals><goal>sign</goal></goals></execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
