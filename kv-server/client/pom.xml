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
  <artifactId>fairlead-client</artifactId>
  <name>Fairlead :: client</name>
  <description>The Java client for service registration, discovery, load balancing and live configuration.</description>

  <properties>
    <api>io.fairlead.client</api>
  </properties>

  <dependencies>
    <dependency><groupId>com.grack</groupId><artifactId>nanojson</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>

    <dependency><groupId>io.fairlead</groupId><artifactId>kv-server</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.fairlead</groupId><artifactId>kv-server</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-pkitesting</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>small</id>
            <phase>verify</phase>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <bannedDependencies>
                  <message>Applications get nothing from the client that can clash with their own libraries.</message>
                  <excludes><exclude>*:*:*:*:compile</exclude><exclude>*:*:*:*:runtime</exclude></excludes>
                  <includes><include>com.grack:nanojson</include><include>org.slf4j:slf4j-api</include><include>org.jspecify:jspecify</include></includes>
                  <searchTransitive>false</searchTransitive>
                </bannedDependencies>
                <requireFilesSize>
                  <maxsize>450000</maxsize>                     <!-- 500 KB with nanojson and JSpecify -->
                  <files><file>${project.build.directory}/${project.build.finalName}.jar</file></files>
                </requireFilesSize>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration><archive><manifestEntries><Automatic-Module-Name>io.fairlead.client</Automatic-Module-Name></manifestEntries></archive></configuration>
      </plugin>
    </plugins>
  </build>
</project>
