<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.synod</groupId>
    <artifactId>synod</artifactId>
    <version>0.2.0</version>
  </parent>
  <artifactId>synod-engine</artifactId>
  <packaging>pom</packaging>
  <name>Synod engine</name>
  <description>The libraries, their verification and the examples.</description>

  <modules>
    <module>bom</module>
    <module>api</module>
    <module>net</module>
    <module>paxos</module>
    <module>clients/java</module>
    <module>pki</module>
    <module>server</module>
    <module>warmup</module>
    <module>testing/testkit</module>
    <module>testing/simulator</module>
    <module>parent</module>
    <module>aeron-cluster</module>
    <module>examples/exchange</module>
    <module>examples/counter</module>
    <module>testing/verification</module>
  </modules>
</project>
