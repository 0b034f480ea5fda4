<?xml version="1.0" encoding="UTF-8"?>
<!-- This POM has no parent, which would impose Synod's own build on its users. VersionTest compares its versions and flags with those of the root POM. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.synod</groupId>
  <artifactId>synod-parent</artifactId>
  <version>0.2.0</version>
  <packaging>pom</packaging>
  <name>Synod parent for services</name>
  <description>Generates a service's SBE codecs, gives its tests the JVM flags, and packages it.</description>

  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- The class that "java -jar" runs. -->
    <main.class/>
    <!-- Further JVM flags for the tests. JaCoCo sets this property too. -->
    <argLine/>
    <junit.version>6.1.3</junit.version>
    <sbe.version>1.38.1</sbe.version>
    <slf4j.version>2.0.20</slf4j.version>
    <jvm.flags.base>--add-opens=java.base/java.lang.reflect=ALL-UNNAMED --add-exports=java.base/sun.nio.ch=ALL-UNNAMED --add-exports=java.base/jdk.internal.ref=ALL-UNNAMED --add-exports=java.base/jdk.internal.misc=ALL-UNNAMED</jvm.flags.base>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.synod</groupId>
        <artifactId>synod-bom</artifactId>
        <version>0.2.0</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>io.synod</groupId>
      <artifactId>synod-client</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <version>${slf4j.version}</version>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.synod</groupId>
      <artifactId>synod-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.synod</groupId>
      <artifactId>synod-simulator</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <version>${junit.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <finalName>${project.artifactId}</finalName>
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.6.1</version>
          <configuration>
            <argLine>${jvm.flags.base} --enable-native-access=ALL-UNNAMED -Dsun.misc.unsafe.memory.access=allow @{argLine}</argLine>
            <systemPropertyVariables>
              <org.slf4j.simpleLogger.defaultLogLevel>warn</org.slf4j.simpleLogger.defaultLogLevel>
            </systemPropertyVariables>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
          <configuration>
            <archive>
              <manifest>
                <mainClass>${main.class}</mainClass>
                <addClasspath>true</addClasspath>
                <classpathPrefix>lib/</classpathPrefix>
              </manifest>
              <manifestEntries>
                <Add-Opens>java.base/java.lang.reflect</Add-Opens>
                <Add-Exports>java.base/sun.nio.ch java.base/jdk.internal.ref java.base/jdk.internal.misc</Add-Exports>
                <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
              </manifestEntries>
            </archive>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <!-- It is bound to no phase. Without it, "mvn spotless:apply" fails in Synod's checkout. -->
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.12.0</version>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>

  <profiles>
    <profile>
      <!-- This leaves out a POM that only lists modules. -->
      <id>synod-service</id>
      <activation>
        <file>
          <exists>${basedir}/src/main</exists>
        </file>
      </activation>
      <build>
        <plugins>
          <plugin>
            <!-- Generates the codecs of every SBE schema among the resources, where the synod command also finds them. -->
            <artifactId>maven-antrun-plugin</artifactId>
            <version>3.1.0</version>
            <executions>
              <execution>
                <id>generate-codecs</id>
                <phase>generate-sources</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <!-- This is no property, which a project could point at its own sources. -->
                    <delete dir="${project.build.directory}/generated-sources/sbe"/>
                    <apply executable="${java.home}/bin/java" parallel="true" skipemptyfilesets="true" outputproperty="sbe.log" resultproperty="sbe.result">
                      <arg value="--add-exports=java.base/jdk.internal.misc=ALL-UNNAMED"/>
                      <arg value="-Dsbe.output.dir=${project.build.directory}/generated-sources/sbe"/>
                      <arg value="-Dsbe.xinclude.aware=true"/>
                      <arg value="-Dsbe.validation.stop.on.error=true"/>
                      <arg value="-cp"/>
                      <arg pathref="maven.plugin.classpath"/>
                      <arg value="uk.co.real_logic.sbe.SbeTool"/>
                      <fileset dir="${project.basedir}/src/main" includes="resources/**/*.xml">
                        <contains text="messageSchema"/>
                      </fileset>
                    </apply>
                    <!-- These defaults apply without a schema. The failure quotes the log, which a quiet Maven would hide. -->
                    <property name="sbe.result" value="0"/>
                    <property name="sbe.log" value=""/>
                    <fail message="Correct the SBE schema in src/main/resources: ${sbe.log}">
                      <condition>
                        <isfailure code="${sbe.result}"/>
                      </condition>
                    </fail>
                    <echo level="info" message="${sbe.log}"/>
                  </target>
                </configuration>
              </execution>
            </executions>
            <dependencies>
              <dependency>
                <groupId>uk.co.real-logic</groupId>
                <artifactId>sbe-tool</artifactId>
                <version>${sbe.version}</version>
              </dependency>
            </dependencies>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>build-helper-maven-plugin</artifactId>
            <version>3.6.2</version>
            <executions>
              <execution>
                <id>add-codecs</id>
                <goals>
                  <goal>add-source</goal>
                </goals>
                <configuration>
                  <sources>
                    <source>${project.build.directory}/generated-sources/sbe</source>
                  </sources>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-dependency-plugin</artifactId>
            <version>3.11.0</version>
            <executions>
              <execution>
                <id>copy-libraries</id>
                <phase>package</phase>
                <goals>
                  <goal>copy-dependencies</goal>
                </goals>
                <configuration>
                  <includeScope>runtime</includeScope>
                  <outputDirectory>${project.build.directory}/lib</outputDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
