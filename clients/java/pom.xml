<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.flip</groupId>
    <artifactId>flip-parent</artifactId>
    <version>1.0.0-rc1</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>flip-client</artifactId>
  <name>flip client</name>
  <description>Leader election for Java programs. Needs only the JDK.</description>

  <properties>
    <!-- The tests provoke errors in the log. See target/surefire-reports. -->
    <maven.test.redirectTestOutputToFile>true</maven.test.redirectTestOutputToFile>
  </properties>

  <dependencies>
    <!-- Only NullAway reads these annotations. A program that uses the client does not need them. -->
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <build>
    <finalName>flip-client</finalName>
  </build>
</project>
