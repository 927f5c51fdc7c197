<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.stanchion</groupId>
    <artifactId>stanchion</artifactId>
    <version>0.1.0</version>
  </parent>

  <artifactId>chaos-tests</artifactId>
  <description>Real processes, real clients, real faults: the demo, the workloads and the checkers</description>

  <dependencies>
    <dependency>
      <groupId>io.stanchion</groupId>
      <artifactId>raft-sm</artifactId>
    </dependency>
    <dependency>
      <groupId>io.stanchion</groupId>
      <artifactId>node-cli</artifactId>
    </dependency>
    <dependency>
      <groupId>io.nats</groupId>
      <artifactId>jnats</artifactId>
    </dependency>
    <dependency>
      <groupId>io.nats</groupId>
      <artifactId>java-nats-streaming</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>org.hdrhistogram</groupId>
      <artifactId>HdrHistogram</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.logging.log4j</groupId>
      <artifactId>log4j-slf4j-impl</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.logging.log4j</groupId>
      <artifactId>log4j-core</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.stanchion</groupId>
      <artifactId>testkit</artifactId>
    </dependency>
    <dependency>
      <groupId>io.stanchion</groupId>
      <artifactId>node-sql</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- The release must be built first. Nodes run from it, so none of its jars is needed here. -->
      <groupId>io.stanchion</groupId>
      <artifactId>deploy</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- Only for the order of the build: the tests here need the machine to themselves, and the summary must come last. -->
    <dependency>
      <groupId>io.stanchion</groupId>
      <artifactId>node-system-tests</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifest>
              <addClasspath>true</addClasspath>
            </manifest>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>add-on</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <delete file="${project.build.directory}/build.stamp"/>
                <ant antfile="${project.basedir}/add-on.xml" target="${archives}">
                  <property name="target" location="${project.build.directory}"/>
                  <property name="release" value="stanchion-${project.version}"/>
                  <property name="deploy" location="${project.basedir}/../deploy/target"/>
                  <property name="jar" location="${project.build.directory}/${project.build.finalName}.jar"/>
                </ant>
                <!-- The launcher rebuilds if a source file is newer than this one. -->
                <touch file="${project.build.directory}/build.stamp" datetime="${maven.build.timestamp}" pattern="${maven.build.timestamp.format}"/>
              </target>
            </configuration>
          </execution>
          <!-- This module is built last, so this ends "mvn verify". -->
          <execution>
            <id>summary</id>
            <phase>verify</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <java classname="io.stanchion.testkit.run.BuildSummary" classpath="${io.stanchion:testkit:jar}" fork="true" failonerror="true" taskname="tests">
                  <arg value="${build.log}"/>
                  <arg value="${suite}"/>
                  <arg value="${maven.build.timestamp}"/>
                  <arg value="${maven.build.timestamp.format}"/>
                  <arg value="${skipped.fail}"/>
                </java>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <!-- Each of these tests starts several processes with production timeouts. -->
          <forkCount>1</forkCount>
          <systemPropertyVariables>
            <archives>${archives}</archives>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Only for the order of the build: the summary must come after the tests of that module. -->
    <profile>
      <id>embedding</id>
      <activation>
        <property>
          <name>suite</name>
          <value>embedding</value>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.stanchion</groupId>
          <artifactId>stanchion-embedded</artifactId>
          <version>${project.version}</version>
          <type>pom</type>
          <scope>test</scope>
          <exclusions>
            <exclusion>
              <groupId>*</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
      </dependencies>
    </profile>
    <!-- The soak ignores test failures. This step fails if a case has failed, also in an earlier run, or has no result. -->
    <profile>
      <id>soak</id>
      <activation>
        <property>
          <name>suite</name>
          <value>soak</value>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>soak-report</id>
                <phase>verify</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <exec executable="${project.basedir}/../deploy/bin/stanchion" dir="${project.basedir}/.." failonerror="true" taskname="soak">
                      <arg line="chaos report"/>
                      <arg value="--records=${soak.directory}"/>
                      <arg value="--shard=${shard}"/>
                      <env key="STANCHION_JAVA" value="${java.home}/bin/java"/>
                      <env key="STANCHION_BUILD" value="off"/>
                    </exec>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
