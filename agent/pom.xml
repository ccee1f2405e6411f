<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.flip</groupId>
    <artifactId>flip-parent</artifactId>
    <version>3.0.0-rc1</version>
  </parent>
  <artifactId>flip-agent</artifactId>
  <packaging>pom</packaging>
  <name>flip agent</name>
  <description>The only code that touches the world: three programs in one jar.</description>

  <modules>
    <module>linux</module>
    <module>daemon</module>
    <module>cli</module>
  </modules>

  <properties>
    <!-- These tests mostly wait for processes and sockets. -->
    <unit.forkCount>2C</unit.forkCount>
    <!-- They provoke hundreds of errors in the log, which would hide a real failure. See target/surefire-reports. -->
    <maven.test.redirectTestOutputToFile>true</maven.test.redirectTestOutputToFile>
  </properties>

  <build>
    <plugins>
      <plugin>
        <!-- As whoever starts an agent may have it set: no script of the agent's is to see it. -->
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <environmentVariables>
            <FLIP_STALE>of the starter</FLIP_STALE>
          </environmentVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
