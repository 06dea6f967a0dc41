<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.fairlead</groupId>
    <artifactId>fairlead-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>kv-statemachine</artifactId>
  <name>Fairlead :: kv-statemachine</name>
  <description>A multi-version key-value store on RocksDB, as a Raft state machine.</description>

  <properties>
    <api>io.fairlead.kv,io.fairlead.kv.auth,io.fairlead.kv.lease,io.fairlead.kv.limit,io.fairlead.kv.proto,io.fairlead.kv.watch</api> <!-- the packages that are a promise -->
    <api.except>io.fairlead.kv.proto.*OrBuilder,@io.fairlead.kv.internal.Internal</api.except> <!-- each new field adds a getter, and only generated classes implement them -->
  </properties>

  <dependencies>
    <dependency><groupId>io.fairlead</groupId><artifactId>raft-core</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>

    <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java-util</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- What javadoc would leave out by itself if there were a module-info. -->
        <artifactId>maven-javadoc-plugin</artifactId>
        <configuration>
          <sourceFileIncludes>io/fairlead/kv/*.java,io/fairlead/kv/auth/*.java,io/fairlead/kv/lease/*.java,io/fairlead/kv/limit/*.java,io/fairlead/kv/watch/*.java</sourceFileIncludes>
          <legacyMode>true</legacyMode> <!-- on the class path, to which the plugin then does not add what is left out -->
          <additionalOptions>--source-path '${project.basedir}/src/main/java${path.separator}${project.build.directory}/generated-sources/protobuf'</additionalOptions>
        </configuration>
      </plugin>
      <plugin>
        <!-- No module-info: RocksDB has no module name, so it could only be required under the name of its file. -->
        <artifactId>maven-jar-plugin</artifactId>
        <configuration><archive><manifestEntries><Automatic-Module-Name>io.fairlead.kv</Automatic-Module-Name></manifestEntries></archive></configuration>
      </plugin>
      <plugin>
        <groupId>io.github.ascopes</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>mutation</id>
      <properties>
        <mutate>io.fairlead.kv.watch.*,io.fairlead.kv.lease.*,io.fairlead.kv.mvcc.*</mutate>
        <mutation.tests>io.fairlead.kv.*Test</mutation.tests>
        <mutation.slowTests>*CrashTest,*LargeCommandsTest,*ArchitectureTest</mutation.slowTests>
      </properties>
    </profile>
  </profiles>
</project>
