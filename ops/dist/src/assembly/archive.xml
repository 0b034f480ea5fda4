<?xml version="1.0" encoding="UTF-8"?>
<!-- Packs the output of directory.xml. Every directory has an entry, so that its mode does not depend on the umask of the user who unpacks it. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 https://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>archive</id>
  <formats>
    <format>tar.gz</format>
  </formats>
  <includeBaseDirectory>false</includeBaseDirectory>
  <fileSets>
    <fileSet>
      <directory>${dist.home}</directory>
      <outputDirectory>${dist.name}</outputDirectory>
      <directoryMode>0755</directoryMode>
    </fileSet>
  </fileSets>
</assembly>
