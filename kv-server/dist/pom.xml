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
  <artifactId>fairlead-dist</artifactId>
  <name>Fairlead :: dist</name>
  <description>The distribution: scripts, configuration, Docker, Helm and Debian files, and the tests of the manual.</description>

  <properties>
    <!-- Shipped in the distribution only: there is no API to publish or compare. -->
    <maven.deploy.skip>true</maven.deploy.skip>
    <japicmp.skip>true</japicmp.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <maven.source.skip>true</maven.source.skip>
    <corretto-crypto.version>2.5.0</corretto-crypto.version>

    <distribution.directory>${project.basedir}/../target</distribution.directory>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.fairlead</groupId><artifactId>kv-server</artifactId>
      <exclusions><exclusion><groupId>com.google.guava</groupId><artifactId>guava</artifactId></exclusion></exclusions> <!-- unused -->
    </dependency>
    <dependency><groupId>io.fairlead</groupId><artifactId>fairlead-cli</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.fairlead</groupId><artifactId>fairlead-quickstart</artifactId><version>${project.version}</version></dependency>

    <!-- Unpacked into lib/native: see NativeCrypto. -->
    <dependency><groupId>software.amazon.cryptools</groupId><artifactId>AmazonCorrettoCryptoProvider</artifactId><version>${corretto-crypto.version}</version><classifier>linux-x86_64</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>software.amazon.cryptools</groupId><artifactId>AmazonCorrettoCryptoProvider</artifactId><version>${corretto-crypto.version}</version><classifier>linux-aarch_64</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>io.fairlead</groupId><artifactId>kv-server</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.etcd</groupId><artifactId>jetcd-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.fairlead</groupId><artifactId>fairlead-console-libraries</artifactId><version>${project.version}</version><type>pom</type><scope>provided</scope></dependency> <!-- for the SBOM -->
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.cyclonedx</groupId>
        <artifactId>cyclonedx-maven-plugin</artifactId>
        <configuration>
          <projectType>application</projectType>
          <outputDirectory>${project.build.directory}</outputDirectory>
          <outputName>sbom.cdx</outputName>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <compilerArgs combine.children="append"><arg>-Xlint:-classfile</arg></compilerArgs> <!-- as in kv-server -->
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration><skipIfEmpty>true</skipIfEmpty></configuration>
      </plugin>
      <plugin>
        <artifactId>maven-install-plugin</artifactId>
        <configuration><skip>true</skip></configuration>
      </plugin>
      <plugin>
        <artifactId>maven-assembly-plugin</artifactId>
        <configuration>
          <descriptors><descriptor>src/assembly.xml</descriptor></descriptors>
          <outputDirectory>${distribution.directory}</outputDirectory>
          <finalName>fairlead-kv-server</finalName>
          <appendAssemblyId>false</appendAssemblyId>
          <attach>false</attach>
          <tarLongFileMode>posix</tarLongFileMode>
        </configuration>
        <executions>
          <execution>
            <id>dist</id>
            <phase>package</phase>
            <goals><goal>single</goal></goals>
            <configuration><formats><format>dir</format></formats></configuration>
          </execution>
          <execution>
            <id>universal-archive</id>
            <phase>${archives.phase}</phase>
            <goals><goal>single</goal></goals>
            <configuration><formats><format>tar.gz</format></formats></configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <dependencies>
          <dependency><groupId>org.ow2.asm</groupId><artifactId>asm-commons</artifactId><version>${asm.version}</version></dependency>
        </dependencies>
        <executions>
          <!-- Lambdas are slow without the optimizing compiler. As classes, they save 11% of the CPU time
               until a member is ready. CI runs the chaos tests on these jars: see ShippedBytecodeTest. -->
          <execution>
            <id>rewrite-invokedynamic</id>
            <phase>prepare-package</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <!-- The assembly would keep the libraries and class archives of an earlier build. -->
                <delete dir="${distribution.directory}/fairlead-kv-server/lib"/>
                <delete dir="${project.build.directory}/rewritten"/>
                <copy todir="${project.build.directory}/rewritten" flatten="true">
                  <file file="${io.fairlead:raft-core:jar}"/>
                  <file file="${io.fairlead:raft-transport-netty:jar}"/>
                  <file file="${io.fairlead:kv-statemachine:jar}"/>
                  <file file="${io.fairlead:kv-server:jar}"/>
                </copy>
                <path id="rewritten"><fileset dir="${project.build.directory}/rewritten"/></path>
                <java sourcefile="${project.basedir}/../../kv-statemachine/store/src/build/java/InvokeDynamicRewriter.java" classpathref="maven.plugin.classpath" fork="true" failonerror="true">
                  <jvmarg value="-XX:TieredStopAtLevel=1"/>
                  <arg pathref="rewritten"/>
                </java>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>third-party-notices</id>
            <phase>prepare-package</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <java sourcefile="${project.basedir}/src/notices/java/ThirdPartyNotices.java" fork="true" failonerror="true">
                  <jvmarg value="-XX:TieredStopAtLevel=1"/>
                  <arg file="${project.basedir}/../.."/>
                  <arg file="${project.build.directory}/THIRD-PARTY-NOTICES.txt"/>
                  <arg pathref="maven.runtime.classpath"/>
                </java>
              </target>
            </configuration>
          </execution>
          <!-- The archive for this machine. The distribution does not depend on it, so the build continues where none can be made. -->
          <execution>
            <id>platform-archive</id>
            <phase>${archives.phase}</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <exec executable="${project.basedir}/../package" osfamily="unix" failonerror="false" failifexecutionfails="false">
                  <env key="JAVA_HOME" value="${java.home}"/>
                  <arg value="archive"/>
                </exec>
              </target>
            </configuration>
          </execution>
          <!-- Members that are started from target/ load their classes from an archive. Where none can be made, they do without. -->
          <execution>
            <id>class-archive</id>
            <phase>${archives.phase}</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <exec executable="${distribution.directory}/fairlead-kv-server/bin/faster-start" osfamily="unix" failonerror="false" failifexecutionfails="false">
                  <env key="JAVA_HOME" value="${java.home}"/>
                </exec>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- ./quickstart needs only the class archive. -->
      <id>quickstart</id>
      <activation><property><name>quickstart</name></property></activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions><execution><id>class-archive</id><phase>package</phase></execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>exhaustive</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <!-- These tests need the packaged distribution. -->
              <execution>
                <id>containers</id>
                <phase>integration-test</phase>
                <goals><goal>test</goal></goals>
                <configuration><includes><include>**/*IT.java</include></includes></configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
