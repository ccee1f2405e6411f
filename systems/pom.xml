<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.flip</groupId>
    <artifactId>flip-parent</artifactId>
    <version>3.0.0-rc1</version>
  </parent>
  <artifactId>flip-systems</artifactId>
  <name>flip systems</name>
  <description>Who should hold what, and are we there yet: pure.</description>

  <dependencies>
    <dependency>
      <groupId>io.flip</groupId>
      <artifactId>flip-membership</artifactId>
    </dependency>
    <dependency>
      <groupId>io.flip</groupId>
      <artifactId>flip-membership</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
