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
  <artifactId>fairlead-rocksdb</artifactId>
  <packaging>pom</packaging>
  <name>Fairlead :: rocksdb</name>
  <description>RocksDB's classes with the native library of one platform, as one jar for each classifier. It replaces org.rocksdb:rocksdbjni, which has the libraries of all platforms.</description>

  <properties>
    <japicmp.skip>true</japicmp.skip> <!-- its classes are RocksDB's -->
  </properties>

  <dependencies>
    <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><scope>provided</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.9.0</version>
        <executions>
          <execution>
            <id>rocksdb</id>
            <phase>prepare-package</phase>
            <goals><goal>unpack-dependencies</goal></goals>
            <configuration>
              <includeArtifactIds>rocksdbjni</includeArtifactIds>
              <includes>org/**,*linux64*,*linux-aarch64*,*osx*,*win64*</includes>
              <outputDirectory>${project.build.outputDirectory}</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>third-party-notices</id>
            <phase>prepare-package</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <java sourcefile="${project.basedir}/../dist/src/notices/java/ThirdPartyNotices.java" fork="true" failonerror="true">
                  <jvmarg value="-XX:TieredStopAtLevel=1"/>
                  <arg file="${project.basedir}/../.."/>
                  <arg file="${project.build.outputDirectory}/META-INF/THIRD-PARTY-NOTICES.txt"/>
                  <arg pathref="maven.compile.classpath"/>
                </java>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <includes><include>org/**</include><include>META-INF/**</include></includes>
          <!-- The name that the module system derives for the original jar. -->
          <archive><manifestEntries><Automatic-Module-Name>rocksdbjni</Automatic-Module-Name></manifestEntries></archive>
        </configuration>
        <!-- Except for musl, the classifiers are those of os-maven-plugin and Netty. -->
        <executions>
          <execution>
            <id>linux-x86_64</id>
            <goals><goal>jar</goal></goals>
            <configuration><classifier>linux-x86_64</classifier><includes combine.children="append"><include>librocksdbjni-linux64.so</include></includes></configuration>
          </execution>
          <execution>
            <id>linux-aarch_64</id>
            <goals><goal>jar</goal></goals>
            <configuration><classifier>linux-aarch_64</classifier><includes combine.children="append"><include>librocksdbjni-linux-aarch64.so</include></includes></configuration>
          </execution>
          <execution>
            <id>linux-x86_64-musl</id>
            <goals><goal>jar</goal></goals>
            <configuration><classifier>linux-x86_64-musl</classifier><includes combine.children="append"><include>librocksdbjni-linux64-musl.so</include></includes></configuration>
          </execution>
          <execution>
            <id>linux-aarch_64-musl</id>
            <goals><goal>jar</goal></goals>
            <configuration><classifier>linux-aarch_64-musl</classifier><includes combine.children="append"><include>librocksdbjni-linux-aarch64-musl.so</include></includes></configuration>
          </execution>
          <execution>
            <id>osx-x86_64</id>
            <goals><goal>jar</goal></goals>
            <configuration><classifier>osx-x86_64</classifier><includes combine.children="append"><include>librocksdbjni-osx-x86_64.jnilib</include></includes></configuration>
          </execution>
          <execution>
            <id>osx-aarch_64</id>
            <goals><goal>jar</goal></goals>
            <configuration><classifier>osx-aarch_64</classifier><includes combine.children="append"><include>librocksdbjni-osx-arm64.jnilib</include></includes></configuration>
          </execution>
          <execution>
            <id>windows-x86_64</id>
            <goals><goal>jar</goal></goals>
            <configuration><classifier>windows-x86_64</classifier><includes combine.children="append"><include>librocksdbjni-win64.dll</include></includes></configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
