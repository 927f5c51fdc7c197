<?xml version="1.0" encoding="UTF-8"?>
<!--
  A Windows service for WinSW 2.12 (https://github.com/winsw/winsw). Put its executable beside this file, as stanchion-service.exe.
  docs\reference\windows.md has the steps.
-->
<service>
  <id>stanchion</id>
  <name>Stanchion</name>
  <description>Stanchion, a clustered NATS Streaming server</description>

  <!-- A virtual account, which needs no password. Commands trust the nodes of the account with this name. -->
  <serviceaccount>
    <domain>NT SERVICE</domain>
    <user>stanchion</user>
  </serviceaccount>

  <env name="STANCHION_HEAP" value="2g"/>
  <workingdirectory>%ProgramData%\Stanchion</workingdirectory>
  <executable>%BASE%\..\bin\stanchion.cmd</executable>
  <startarguments>-c stanchion.conf -P stanchion.pid</startarguments>

  <!-- The node hands over its leadership and its clients, flushes, and exits with 0 within a minute. -->
  <stoparguments>-sl term=stanchion.pid</stoparguments>
  <stoptimeout>70 sec</stoptimeout>

  <startmode>Automatic</startmode>
  <onfailure action="restart" delay="2 sec"/>

  <logpath>%ProgramData%\Stanchion\logs</logpath>
  <log mode="roll-by-size">
    <sizeThreshold>102400</sizeThreshold>
    <keepFiles>5</keepFiles>
  </log>
</service>
