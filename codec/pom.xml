<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.synod</groupId>
    <artifactId>synod</artifactId>
    <version>0.2.0</version>
  </parent>
  <artifactId>synod-codec</artifactId>
  <name>Synod codec</name>
  <description>SBE schemas, framing and checksums.</description>

  <properties>
    <module.name>io.synod.codec</module.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.agrona</groupId>
      <artifactId>agrona</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <configuration>
          <arguments>
            <argument>${project.basedir}/src/main/resources/sbe/peer.xml</argument>
            <argument>${project.basedir}/src/main/resources/sbe/client.xml</argument>
            <argument>${project.basedir}/src/main/resources/sbe/feed.xml</argument>
            <argument>${project.basedir}/src/main/resources/sbe/control.xml</argument>
            <argument>${project.basedir}/src/main/resources/sbe/export.xml</argument>
            <argument>${project.basedir}/src/main/resources/sbe/log.xml</argument>
            <argument>${project.basedir}/src/main/resources/sbe/journal.xml</argument>
            <argument>${project.basedir}/src/main/resources/sbe/snapshot.xml</argument>
          </arguments>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
