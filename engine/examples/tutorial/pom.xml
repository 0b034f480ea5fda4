<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.synod</groupId>
    <artifactId>synod-parent</artifactId>
    <version>0.2.0</version>
    <relativePath/>
  </parent>
  <groupId>com.example.ledger</groupId>
  <artifactId>ledger</artifactId>
  <version>1.0-SNAPSHOT</version>

  <properties>
    <main.class>com.example.ledger.LedgerClient</main.class>
  </properties>

  <repositories>
    <repository>
      <id>synod</id>
      <url>file:///opt/synod/maven</url>
      <releases><checksumPolicy>ignore</checksumPolicy></releases>
    </repository>
  </repositories>
</project>
