<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.synod</groupId>
    <artifactId>synod</artifactId>
    <version>0.2.0</version>
  </parent>
  <artifactId>synod-ops</artifactId>
  <packaging>pom</packaging>
  <name>Synod ops</name>
  <description>The synod command, the admin API, the archive, the Kafka connector and the release archive.</description>

  <modules>
    <module>admin</module>
    <module>archive</module>
    <module>cli</module>
    <module>repository</module>
    <module>dist</module>
    <module>kafka</module>
    <module>acceptance</module>
  </modules>

  <profiles>
    <profile>
      <!-- Also builds the container image. This needs Linux with glibc. -->
      <id>image</id>
      <modules>
        <module>dist/image</module>
      </modules>
    </profile>
    <profile>
      <id>kafka</id>
      <modules>
        <module>kafka/runtime</module>
      </modules>
    </profile>
  </profiles>
</project>
