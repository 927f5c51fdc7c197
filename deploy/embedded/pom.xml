<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.stanchion</groupId>
    <artifactId>stanchion</artifactId>
    <version>0.1.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <!-- Only some profiles of the parent build this module. README.md has the reasons for what is relocated. -->
  <artifactId>stanchion-embedded</artifactId>
  <name>Stanchion Embedded</name>
  <description>A NATS server with JetStream and NATS Streaming, inside a Java program or its tests</description>
  <url>${repository.url}</url>

  <developers>
    <developer>
      <name>The Stanchion authors</name>
      <url>${repository.url}</url>
    </developer>
  </developers>

  <scm>
    <connection>scm:git:${repository.url}</connection>
    <tag>v${project.version}</tag>
    <url>${repository.url}</url>
  </scm>

  <properties>
    <!-- .ci/release sets the public address. -->
    <repository.url>file://${maven.multiModuleProjectDirectory}</repository.url>
    <maven.deploy.skip>false</maven.deploy.skip>
    <licenses.directory>${project.build.outputDirectory}/META-INF</licenses.directory>
    <!-- The local repository of the examples. Of this project, it has only the jar and the pom that users get. -->
    <examples.repository>${project.build.directory}/repository</examples.repository>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.stanchion</groupId>
      <artifactId>node-server</artifactId>
      <exclusions>
        <!-- A relocated driver would also serve the JDBC URLs of the application. -->
        <exclusion>
          <groupId>org.postgresql</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <!-- Only the executable installs this security provider. -->
        <exclusion>
          <groupId>software.amazon.cryptools</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <!-- Only annotations, like the next two. -->
        <exclusion>
          <groupId>com.google.android</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <exclusion>
          <groupId>com.google.code.findbugs</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <exclusion>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.rocksdb</groupId>
      <artifactId>rocksdbjni</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.stanchion</groupId>
      <artifactId>testkit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>../..</directory>
        <targetPath>META-INF</targetPath>
        <includes>
          <include>LICENSE</include>
          <include>NOTICE</include>
        </includes>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- Otherwise a second build would keep the classes of the first. -->
          <forceCreation>true</forceCreation>
          <archive>
            <manifestEntries>
              <Automatic-Module-Name>io.stanchion.embedded</Automatic-Module-Name>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <version>3.6.2</version>
        <executions>
          <execution>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <artifactSet>
                <excludes>
                  <exclude>org.jspecify:*</exclude>
                  <exclude>org.rocksdb:*</exclude>
                  <exclude>org.slf4j:*</exclude>
                </excludes>
              </artifactSet>
              <relocations>
                <relocation>
                  <pattern>com.fasterxml</pattern>
                  <shadedPattern>io.stanchion.shaded.com.fasterxml</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>com.google</pattern>
                  <shadedPattern>io.stanchion.shaded.com.google</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.grpc</pattern>
                  <shadedPattern>io.stanchion.shaded.io.grpc</shadedPattern>
                </relocation>
                <!-- Not all of io.nats: that would also rewrite types of the protocol, such as "io.nats.jetstream.api.v1.stream_info_response". -->
                <relocation>
                  <pattern>io.nats.client</pattern>
                  <shadedPattern>io.stanchion.shaded.io.nats.client</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.nats.jnats</pattern>
                  <shadedPattern>io.stanchion.shaded.io.nats.jnats</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.netty</pattern>
                  <shadedPattern>io.stanchion.shaded.io.netty</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.perfmark</pattern>
                  <shadedPattern>io.stanchion.shaded.io.perfmark</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.prometheus</pattern>
                  <shadedPattern>io.stanchion.shaded.io.prometheus</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>org.bouncycastle</pattern>
                  <shadedPattern>io.stanchion.shaded.org.bouncycastle</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>org.jctools</pattern>
                  <shadedPattern>io.stanchion.shaded.org.jctools</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>org.apache.hc</pattern>
                  <shadedPattern>io.stanchion.shaded.org.apache.hc</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>org.publicsuffix</pattern>
                  <shadedPattern>io.stanchion.shaded.org.publicsuffix</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>org.reactivestreams</pattern>
                  <shadedPattern>io.stanchion.shaded.org.reactivestreams</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>software.amazon.awssdk</pattern>
                  <shadedPattern>io.stanchion.shaded.software.amazon.awssdk</shadedPattern>
                </relocation>
                <!-- Netty derives the name of its native library from its package. -->
                <relocation>
                  <pattern>META-INF/native/libnetty</pattern>
                  <shadedPattern>META-INF/native/libio_stanchion_shaded_netty</shadedPattern>
                </relocation>
              </relocations>
              <filters>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>module-info.class</exclude>
                    <exclude>**/*.proto</exclude>
                    <exclude>io/nats/service/**</exclude>
                    <exclude>META-INF/*.RSA</exclude>
                    <exclude>META-INF/*.SF</exclude>
                    <exclude>META-INF/*-LICENSE</exclude>
                    <exclude>META-INF/DEPENDENCIES</exclude>
                    <exclude>META-INF/io.netty.versions.properties</exclude>
                    <exclude>META-INF/native-image/**</exclude>
                    <exclude>META-INF/proguard/**</exclude>
                    <exclude>META-INF/versions/**</exclude>
                    <!-- The AWS SDK has these outside of its packages, and works without them. -->
                    <exclude>META-INF/software.amazon.awssdk/**</exclude>
                    <exclude>mime.types</exclude>
                    <exclude>VersionInfo.java</exclude>
                    <!-- The application would load these services. -->
                    <exclude>META-INF/services/java.security.Provider</exclude>
                    <exclude>META-INF/services/reactor.*</exclude>
                    <!-- Bouncy Castle's native code names the original classes. Without it, Bouncy Castle falls back to Java. -->
                    <exclude>native/**</exclude>
                  </excludes>
                </filter>
                <filter>
                  <!-- The module raft-sm replaces these two classes. -->
                  <artifact>org.apache.ratis:*</artifact>
                  <excludes>
                    <exclude>**/PureJavaCrc32C.class</exclude>
                    <exclude>**/SegmentedRaftLogOutputStream.class</exclude>
                  </excludes>
                </filter>
                <filter>
                  <artifact>org.apache.ratis:ratis-thirdparty-misc</artifact>
                  <includes>
                    <include>org/apache/ratis/**</include>
                  </includes>
                  <!-- Only Ratis' own transports and metrics use these. -->
                  <excludes>
                    <exclude>**/com/codahale/**</exclude>
                    <exclude>**/io/grpc/**</exclude>
                    <exclude>**/codec/http*/**</exclude>
                  </excludes>
                </filter>
              </filters>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer"/>
              </transformers>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- The shade plugin has removed the bundled dependencies from the pom. This removes the parent, the build and the tests. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <version>1.8.0</version>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>flatten</goal>
            </goals>
            <configuration>
              <flattenMode>ossrh</flattenMode>
              <outputDirectory>${project.build.directory}</outputDirectory>
              <flattenedPomFilename>${project.build.finalName}.pom</flattenedPomFilename>
              <pomElements>
                <profiles>remove</profiles>
              </pomElements>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <forkCount>1</forkCount>
          <systemPropertyVariables>
            <artifact>${project.build.directory}/${project.build.finalName}</artifact>
            <artifact.version>${project.version}</artifact.version>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Builds and tests each project in examples/ with a Maven of its own. -->
    <profile>
      <id>examples</id>
      <activation>
        <property>
          <name>suite</name>
          <value>embedding</value>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-install-plugin</artifactId>
            <executions>
              <execution>
                <id>for-examples</id>
                <phase>pre-integration-test</phase>
                <goals>
                  <goal>install-file</goal>
                </goals>
                <configuration>
                  <file>${project.build.directory}/${project.build.finalName}.jar</file>
                  <pomFile>${project.build.directory}/${project.build.finalName}.pom</pomFile>
                  <localRepositoryPath>${examples.repository}</localRepositoryPath>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-invoker-plugin</artifactId>
            <version>3.10.1</version>
            <executions>
              <execution>
                <goals>
                  <goal>integration-test</goal>
                  <goal>verify</goal>
                </goals>
                <configuration>
                  <projectsDirectory>${project.basedir}/examples</projectsDirectory>
                  <cloneProjectsTo>${project.build.directory}/examples</cloneProjectsTo>
                  <localRepositoryPath>${examples.repository}</localRepositoryPath>
                  <goals>
                    <goal>test</goal>
                  </goals>
                  <properties>
                    <failIfNoTests>true</failIfNoTests>
                  </properties>
                  <skipInvocation>${skipITs}</skipInvocation>
                  <streamLogsOnFailures>true</streamLogsOnFailures>
                  <timeoutInSeconds>600</timeoutInSeconds>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <profile>
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
          </plugin>
          <!-- The plugins for sources and Javadoc expect the sources in this module. -->
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>sources-and-javadoc</id>
                <phase>prepare-package</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <property name="prefix" location="${project.build.directory}/${project.build.finalName}"/>
                    <zip destfile="${prefix}-sources.jar">
                      <mappedresources>
                        <fileset dir="../.." includes="*/src/main/java/**,node/*/src/main/java/**" excludes="chaos-tests/**,node/cli/**"/>
                        <regexpmapper from="src/main/java/(.*)" to="\1" handledirsep="true"/>
                      </mappedresources>
                    </zip>
                    <attachartifact file="${prefix}-sources.jar" classifier="sources"/>
                    <javadoc sourcepath="../../node/server/src/main/java" packagenames="io.stanchion.embedded.*" classpathref="maven.test.classpath"
                             destdir="${prefix}-javadoc" encoding="UTF-8" additionalparam="-quiet -notimestamp -Xdoclint:all,-missing" failonerror="true"/>
                    <zip destfile="${prefix}-javadoc.jar" basedir="${prefix}-javadoc"/>
                    <attachartifact file="${prefix}-javadoc.jar" classifier="javadoc"/>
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
