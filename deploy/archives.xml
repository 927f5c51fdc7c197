<?xml version="1.0" encoding="UTF-8"?>
<!--
  Makes the release archives: one for each platform. Maven calls this (pom.xml).

  trim        Takes the native libraries out of two jars. RocksDB's jar has them for 15 platforms, 90 MB in all. Those in the jar of Ratis are for
              TLS with OpenSSL; Stanchion uses the JDK's TLS. Also takes out the classes of Ratis that raft-sm replaces, so that
              the jars work in any order.
  all         Packs the directory that distribution.xml describes, for each platform.
  host        The same for the platform of this machine only.
  none        Packs nothing.
-->
<project name="archives" xmlns:if="ant:if">
  <target name="trim">
    <mkdir dir="${trimmed}"/>
    <basename property="rocksdb.name" file="${org.rocksdb:rocksdbjni:jar}"/>
    <zip destfile="${trimmed}/${rocksdb.name}" update="false">
      <zipfileset src="${org.rocksdb:rocksdbjni:jar}" excludes="librocksdbjni-*"/>
    </zip>
    <basename property="ratis-common.name" file="${org.apache.ratis:ratis-common:jar}"/>
    <zip destfile="${trimmed}/${ratis-common.name}">
      <zipfileset src="${org.apache.ratis:ratis-common:jar}" excludes="**/PureJavaCrc32C.class"/>
    </zip>
    <basename property="ratis-server.name" file="${org.apache.ratis:ratis-server:jar}"/>
    <zip destfile="${trimmed}/${ratis-server.name}">
      <zipfileset src="${org.apache.ratis:ratis-server:jar}" excludes="**/SegmentedRaftLogOutputStream.class"/>
    </zip>
    <basename property="ratis.name" file="${org.apache.ratis:ratis-thirdparty-misc:jar}"/>
    <zip destfile="${trimmed}/${ratis.name}">
      <!-- Only Ratis' own transports and its own metrics use these, and the nodes have others. -->
      <zipfileset src="${org.apache.ratis:ratis-thirdparty-misc:jar}"
                  excludes="META-INF/native/*tcnative*, META-INF/services/*.io.grpc.*, **/io/grpc/**, **/io/netty/resolver/dns/**,
                            **/codec/http/**, **/codec/http2/**, **/codec/spdy/**, **/codec/rtsp/**, **/codec/dns/**, **/codec/compression/**,
                            **/com/google/gson/**, **/com/codahale/**"/>
    </zip>
  </target>

  <target name="none"/>

  <target name="host" depends="select-host, pack"/>

  <target name="all" depends="select-all, pack"/>

  <target name="select-host">
    <condition property="selected" value="windows-x86_64"><os family="windows"/></condition>
    <condition property="selected" value="macos"><os family="mac"/></condition>
    <condition property="selected" value="linux-aarch64" else="linux-x86_64"><os arch="aarch64"/></condition>
    <property name="pack.${selected}" value="true"/>
  </target>

  <target name="select-all">
    <property name="pack.linux-x86_64" value="true"/>
    <property name="pack.linux-aarch64" value="true"/>
    <property name="pack.macos" value="true"/>
    <property name="pack.windows-x86_64" value="true"/>
  </target>

  <!-- On Windows the JVM looks for a library without the prefix "lib". -->
  <target name="pack-windows" if="pack.windows-x86_64">
    <property name="zip" location="${target}/${release}-windows-x86_64.zip"/>
    <zip destfile="${zip}">
      <zipfileset dir="${layout}" includes="*/bin/*.cmd"/>
      <zipfileset dir="${layout}" includes="*/lib/native/*win64.dll" fullpath="${release}/lib/native/rocksdbjni-win64.dll"/>
      <zipfileset dir="${layout}" excludes="*/bin/**,*/cache/**,*/lib/native/**,*/systemd/**,*/docker/**"/>
    </zip>
    <checksum file="${zip}" algorithm="SHA-256" fileext=".sha256" format="MD5SUM" forceoverwrite="true"/>
  </target>

  <target name="pack" depends="pack-windows">
    <macrodef name="platform">
      <attribute name="name"/>
      <attribute name="libraries"/>
      <sequential>
        <tar destfile="${target}/${release}-@{name}.tar.gz" compression="gzip" longfile="posix">
          <tarfileset dir="${layout}" filemode="755" includes="*/bin/**" excludes="**/*.cmd"/>
          <tarfileset dir="${layout}" includes="*/lib/native/@{libraries}"/>
          <tarfileset dir="${layout}" excludes="*/bin/**,*/cache/**,*/lib/native/**,*/windows/**"/>
        </tar>
        <checksum file="${target}/${release}-@{name}.tar.gz" algorithm="SHA-256" fileext=".sha256" format="MD5SUM" forceoverwrite="true"/>
      </sequential>
    </macrodef>

    <platform name="linux-x86_64" libraries="*linux64*" if:set="pack.linux-x86_64"/>
    <platform name="linux-aarch64" libraries="*linux-aarch64*" if:set="pack.linux-aarch64"/>
    <platform name="macos" libraries="*osx*" if:set="pack.macos"/>
  </target>
</project>
