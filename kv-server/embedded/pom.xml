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
  <artifactId>fairlead-embedded</artifactId>
  <name>Fairlead :: embedded</name>
  <description>The server for programs that have it inside: kv-server, with the libraries that programs have versions of their own of under other names.</description>

  <properties>
    <japicmp.skip>true</japicmp.skip> <!-- its classes are kv-server's -->
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.fairlead</groupId>
      <artifactId>kv-server</artifactId>
      <exclusions>
        <!-- The program logs as it likes, and brings the exporter if it wants traces. A loopback needs no epoll. -->
        <exclusion><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></exclusion>
        <exclusion><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-exporter-otlp</artifactId></exclusion>
        <exclusion><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId></exclusion>
        <!-- A program that wants single sign-on adds this library, which would take the download above 40 MB. -->
        <exclusion><groupId>com.nimbusds</groupId><artifactId>oauth2-oidc-sdk</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>io.fairlead</groupId><artifactId>fairlead-console-libraries</artifactId><version>${project.version}</version><type>pom</type><scope>provided</scope></dependency> <!-- for the SBOM -->
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.cyclonedx</groupId>
        <artifactId>cyclonedx-maven-plugin</artifactId>
      </plugin>
      <plugin>
        <!-- Otherwise a second build would shade the shaded jar, and keep its outdated classes. -->
        <artifactId>maven-jar-plugin</artifactId>
        <configuration><forceCreation>true</forceCreation></configuration>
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
                  <arg pathref="maven.runtime.classpath"/>
                </java>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Spring Boot 3 has Netty 4.1, jetcd an older protobuf, and so on: whoever has them keeps them. -->
        <artifactId>maven-shade-plugin</artifactId>
        <configuration>
          <promoteTransitiveDependencies>true</promoteTransitiveDependencies>
          <dependencyReducedPomLocation>${project.build.directory}/dependency-reduced-pom.xml</dependencyReducedPomLocation>
          <artifactSet>
            <includes>
              <include>io.fairlead:*</include>
              <include>io.netty:*</include>
              <include>io.vertx:*</include>
              <include>com.google.protobuf:*</include>
              <include>com.fasterxml.jackson.core:*</include>
              <include>com.fasterxml.jackson.dataformat:*</include>
              <include>org.yaml:snakeyaml</include>
              <include>io.prometheus:*</include>
            </includes>
          </artifactSet>
          <relocations>
            <relocation><pattern>io.netty</pattern><shadedPattern>io.fairlead.lib.netty</shadedPattern></relocation>
            <relocation><pattern>io.vertx</pattern><shadedPattern>io.fairlead.lib.vertx</shadedPattern></relocation>
            <relocation><pattern>com.google.protobuf</pattern><shadedPattern>io.fairlead.lib.protobuf</shadedPattern></relocation>
            <relocation><pattern>com.fasterxml.jackson</pattern><shadedPattern>io.fairlead.lib.jackson</shadedPattern></relocation>
            <relocation><pattern>org.yaml.snakeyaml</pattern><shadedPattern>io.fairlead.lib.snakeyaml</shadedPattern></relocation>
            <relocation><pattern>io.prometheus</pattern><shadedPattern>io.fairlead.lib.prometheus</shadedPattern></relocation>
            <!-- Scanners recognize libraries by these files. In their usual place, they would collide with the original jars. -->
            <relocation><pattern>META-INF/maven/</pattern><shadedPattern>io/fairlead/lib/META-INF/maven/</shadedPattern></relocation>
          </relocations>
          <filters>
            <filter>
              <artifact>*:*</artifact>
              <excludes>
                <exclude>module-info.class</exclude>
                <exclude>META-INF/versions/**</exclude> <!-- stays where it is when its package moves -->
                <exclude>**/*.proto</exclude>
                <exclude>META-INF/maven/**/pom.xml</exclude>
                <exclude>META-INF/native-image/**</exclude>
                <exclude>META-INF/*.kotlin_module</exclude>
                <exclude>META-INF/LICENSE*</exclude> <!-- the same name in many jars; THIRD-PARTY-NOTICES.txt has each text -->
                <exclude>META-INF/INDEX.LIST</exclude>
                <exclude>META-INF/MANIFEST.MF</exclude>
                <exclude>META-INF/io.netty.versions.properties</exclude>
                <exclude>META-INF/services/ch.qos.logback.classic.spi.Configurator</exclude>
              </excludes>
            </filter>
          </filters>
          <transformers>
            <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
            <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
              <resource>META-INF/NOTICE</resource>
            </transformer>
            <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
              <resource>META-INF/LICENSE</resource>
              <file>${project.basedir}/../../LICENSE</file>
            </transformer>
            <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
              <manifestEntries>
                <Automatic-Module-Name>io.fairlead.embedded</Automatic-Module-Name>
              </manifestEntries>
            </transformer>
          </transformers>
        </configuration>
        <executions><execution><phase>package</phase><goals><goal>shade</goal></goals></execution></executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Its API is kv-server's, and so are its sources and Javadoc. -->
      <id>release</id>
      <properties>
        <maven.source.skip>true</maven.source.skip>
        <maven.javadoc.skip>true</maven.javadoc.skip>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>sources-and-javadoc</id>
                <phase>package</phase>
                <goals><goal>run</goal></goals>
                <configuration>
                  <target>
                    <copy todir="${project.build.directory}" overwrite="true">
                      <fileset dir="${project.basedir}/../target" includes="*-sources.jar *-javadoc.jar"/>
                      <globmapper from="kv-server-*" to="${project.artifactId}-*"/>
                    </copy>
                    <attachartifact file="${project.build.directory}/${project.build.finalName}-sources.jar" classifier="sources" type="jar"/>
                    <attachartifact file="${project.build.directory}/${project.build.finalName}-javadoc.jar" classifier="javadoc" type="jar"/>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
