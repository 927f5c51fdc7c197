<?xml version="1.0" encoding="UTF-8"?>
<!-- The nodes start before Spring reads application.properties, so the level for Ratis is set here. -->
<configuration>
  <include resource="org/springframework/boot/logging/logback/defaults.xml"/>
  <include resource="org/springframework/boot/logging/logback/console-appender.xml"/>
  <logger name="org.apache.ratis" level="WARN"/>
  <root level="INFO">
    <appender-ref ref="CONSOLE"/>
  </root>
</configuration>
