<?xml version="1.0" encoding="UTF-8"?>
<!-- Prints the list that SkippedTests has written. Maven calls this at the end of a build (chaos-tests/pom.xml). -->
<project name="skipped-tests" default="report">
  <loadfile property="skipped" srcFile="${list}" quiet="true"/>

  <target name="report" if="skipped">
    <echo>Skipped on this machine:${line.separator}${skipped}</echo>
    <fail if="${strict}">Tests were skipped, and skipped.fail is set. See the list above.</fail>
  </target>
</project>
