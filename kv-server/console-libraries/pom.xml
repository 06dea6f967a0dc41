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
  <artifactId>fairlead-console-libraries</artifactId>
  <packaging>pom</packaging>
  <name>Fairlead :: console-libraries</name>
  <description>The JavaScript libraries that kv-server's jar contains, listed once for its build and for the SBOMs.</description>

  <!-- Their own dependencies are version ranges, so those that the console needs are listed here instead. -->
  <dependencies>
    <dependency><groupId>org.mvnpm</groupId><artifactId>htm</artifactId><version>3.1.1</version><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.webjars.npm</groupId><artifactId>diff</artifactId><version>5.1.0</version><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId><version>1.6.30</version><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.webjars.npm</groupId><artifactId>codemirror__state</artifactId><version>6.7.1</version><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.webjars.npm</groupId><artifactId>codemirror__view</artifactId><version>6.43.7</version><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.webjars.npm</groupId><artifactId>codemirror__commands</artifactId><version>6.10.4</version><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.webjars.npm</groupId><artifactId>codemirror__language</artifactId><version>6.12.4</version><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.webjars.npm</groupId><artifactId>codemirror__lint</artifactId><version>6.9.7</version><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.webjars.npm</groupId><artifactId>codemirror__search</artifactId><version>6.5.11</version><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.webjars.npm</groupId><artifactId>codemirror__legacy-modes</artifactId><version>6.5.1</version><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.webjars.npm</groupId><artifactId>lezer__common</artifactId><version>1.5.2</version><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.webjars.npm</groupId><artifactId>lezer__highlight</artifactId><version>1.2.3</version><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.webjars.npm</groupId><artifactId>marijn__find-cluster-break</artifactId><version>1.0.3</version><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.webjars.npm</groupId><artifactId>style-mod</artifactId><version>4.1.3</version><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.webjars.npm</groupId><artifactId>w3c-keyname</artifactId><version>2.2.8</version><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.webjars.npm</groupId><artifactId>crelt</artifactId><version>1.0.7</version><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
  </dependencies>
</project>
