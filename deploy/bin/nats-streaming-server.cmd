@echo off
rem Starts Stanchion with the defaults and exit statuses of nats-streaming-server.
setlocal
set "STANCHION_PROGRAM=nats-streaming-server"
"%~dp0stanchion.cmd" %*
