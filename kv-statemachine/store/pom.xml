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
  <artifactId>fairlead-store</artifactId>
  <name>Fairlead :: store</name>
  <description>Replicated maps, watches, locks and counters for a JVM application, embedded or as a client of Fairlead servers.</description>

  <properties>
    <api>io.fairlead.store</api> <!-- the packages that are a promise: module-info has the same -->
  </properties>

  <dependencies>
    <!-- These are copied into the jar. -->
    <dependency><groupId>io.fairlead</groupId><artifactId>kv-statemachine</artifactId></dependency>
    <dependency><groupId>io.fairlead</groupId><artifactId>raft-transport-netty</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http2</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-aarch_64</classifier><scope>runtime</scope></dependency>

    <!-- These remain dependencies. RocksDB cannot be relocated, because its native code names its classes. -->
    <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>

    <!-- Only the module descriptor names it. -->
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><scope>provided</scope></dependency>

    <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.cyclonedx</groupId>
        <artifactId>cyclonedx-maven-plugin</artifactId>
        <configuration><includeProvidedScope>false</includeProvidedScope></configuration>
      </plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <compilerArgs combine.children="append">
            <arg>${javac.doclint}</arg>
            <arg>-Xdoclint/package:${api}</arg>
          </compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-javadoc-plugin</artifactId>
        <configuration>
          <legacyMode>true</legacyMode> <!-- the module descriptor fits only the shaded jar -->
          <sourceFileIncludes>io/fairlead/store/*.java</sourceFileIncludes>
          <additionalOptions>--source-path '${project.basedir}/src/main/java'</additionalOptions>
        </configuration>
      </plugin>
      <plugin>
        <!-- Otherwise a second build would shade the shaded jar, and keep its outdated classes. -->
        <artifactId>maven-jar-plugin</artifactId>
        <configuration><forceCreation>true</forceCreation></configuration>
      </plugin>
      <plugin>
        <!-- The application can have any version of these libraries, and any other Fairlead artifact. -->
        <artifactId>maven-shade-plugin</artifactId>
        <configuration>
          <dependencyReducedPomLocation>${project.build.directory}/dependency-reduced-pom.xml</dependencyReducedPomLocation>
          <artifactSet>
            <includes>
              <include>io.fairlead:*</include>
              <include>io.netty:*</include>
              <include>com.google.protobuf:*</include>
            </includes>
          </artifactSet>
          <relocations>
            <relocation><pattern>io.fairlead.raft</pattern><shadedPattern>io.fairlead.store.shaded.raft</shadedPattern></relocation>
            <relocation><pattern>io.fairlead.kv</pattern><shadedPattern>io.fairlead.store.shaded.kv</shadedPattern></relocation>
            <relocation><pattern>com.google.protobuf</pattern><shadedPattern>io.fairlead.store.shaded.protobuf</shadedPattern></relocation>
            <!-- Netty finds its native library only if the package and the file get the same prefix, without "lib" in it. -->
            <relocation><pattern>io.netty</pattern><shadedPattern>io.fairlead.store.shaded.io.netty</shadedPattern></relocation>
            <relocation><pattern>META-INF/native/libnetty</pattern><shadedPattern>META-INF/native/libio_fairlead_store_shaded_netty</shadedPattern></relocation>
            <!-- Scanners recognize libraries by these files. In their usual place, they would collide with the original jars. -->
            <relocation><pattern>META-INF/maven/</pattern><shadedPattern>io/fairlead/store/shaded/META-INF/maven/</shadedPattern></relocation>
          </relocations>
          <filters>
            <filter>
              <!-- Other resources, such as schemas and service files, would collide with those of the original jars. -->
              <artifact>*:*</artifact>
              <includes>
                <include>io/**</include>
                <include>com/**</include>
                <include>META-INF/native/*</include>
                <include>META-INF/LICENSE</include>
                <include>META-INF/maven/**/pom.properties</include>
                <include>META-INF/sbom/*</include>
                <include>META-INF/THIRD-PARTY-NOTICES.txt</include>
              </includes>
            </filter>
            <!-- Duplicates, of which the plugin would warn. -->
            <filter><artifact>io.fairlead:raft-*</artifact><excludes><exclude>META-INF/LICENSE</exclude></excludes></filter>
            <filter><artifact>io.fairlead:kv-*</artifact><excludes><exclude>META-INF/LICENSE</exclude></excludes></filter>
            <filter><artifact>io.netty:*:*:linux-aarch_64</artifact><excludes><exclude>META-INF/maven/**</exclude></excludes></filter>
          </filters>
          <transformers>
            <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer"/>
          </transformers>
        </configuration>
        <executions><execution><phase>package</phase><goals><goal>shade</goal></goals></execution></executions>
      </plugin>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <dependencies>
          <dependency><groupId>org.ow2.asm</groupId><artifactId>asm-commons</artifactId><version>${asm.version}</version></dependency>
        </dependencies>
        <executions>
          <execution>
            <id>third-party-notices</id>
            <phase>prepare-package</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <java sourcefile="${project.basedir}/../../kv-server/dist/src/notices/java/ThirdPartyNotices.java" fork="true" failonerror="true">
                  <jvmarg value="-XX:TieredStopAtLevel=1"/>
                  <arg file="${project.basedir}/../.."/>
                  <arg file="${project.build.outputDirectory}/META-INF/THIRD-PARTY-NOTICES.txt"/>
                  <arg pathref="maven.runtime.classpath"/>
                </java>
              </target>
            </configuration>
          </execution>
          <execution>
            <!-- Saves a quarter of the CPU time that a member needs to start. -->
            <id>rewrite-invokedynamic</id>
            <phase>package</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <java sourcefile="${project.basedir}/src/build/java/InvokeDynamicRewriter.java" classpathref="maven.plugin.classpath" fork="true" failonerror="true">
                  <jvmarg value="-XX:TieredStopAtLevel=1"/>
                  <arg file="${project.build.directory}/${project.build.finalName}.jar"/>
                </java>
              </target>
            </configuration>
          </execution>
          <execution>
            <!-- Shading drops module descriptors. ModiTect could add one, but its output depends on the time zone. -->
            <id>module-descriptor</id>
            <phase>package</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <property name="shaded" location="${project.build.directory}/${project.build.finalName}.jar"/>
                <exec executable="${java.home}/bin/javac" failonerror="true">
                  <arg line="--release ${maven.compiler.release} -proc:none"/>
                  <arg value="--patch-module=io.fairlead.store=${shaded}"/>
                  <arg value="--module-path"/>
                  <arg path="${org.rocksdb:rocksdbjni:jar};${org.slf4j:slf4j-api:jar};${org.jspecify:jspecify:jar};${org.bouncycastle:bcpkix-jdk18on:jar};${org.bouncycastle:bcprov-jdk18on:jar};${org.bouncycastle:bcutil-jdk18on:jar}"/>
                  <arg value="-d"/>
                  <arg file="${project.build.directory}/module"/>
                  <arg file="${project.basedir}/src/main/module/module-info.java"/>
                </exec>
                <!-- Only this date format means local time, which is what a zip file stores. -->
                <zip destfile="${shaded}" basedir="${project.build.directory}/module" update="true" modificationtime="01/01/2000 12:00 PM"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
