<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.stanchion</groupId>
    <artifactId>node</artifactId>
    <version>0.1.0</version>
  </parent>

  <artifactId>node-server</artifactId>
  <description>A complete node that can be embedded in another program</description>

  <dependencies>
    <dependency>
      <groupId>io.stanchion</groupId>
      <artifactId>node-management</artifactId>
    </dependency>
    <dependency>
      <groupId>io.stanchion</groupId>
      <artifactId>node-sql</artifactId>
    </dependency>
    <!-- java-nats-streaming brings older versions of these two. Maven picks the nearest declaration, so they are repeated here. -->
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
    <dependency>
      <groupId>io.nats</groupId>
      <artifactId>jnats</artifactId>
    </dependency>
    <dependency>
      <!-- Only for StanchionExtension. An application that uses it has JUnit already. -->
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>provided</scope>
    </dependency>
  </dependencies>
</project>
