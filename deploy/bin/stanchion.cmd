@echo off
rem Starts Stanchion on Windows, from an unpacked archive. "stanchion help" lists the commands, and conf\jvm.options has the JVM options.
rem docs\reference\java.md describes the variables STANCHION_*.
setlocal DisableDelayedExpansion

for %%d in ("%~dp0..") do set "STANCHION_HOME=%%~fd"
if not defined STANCHION_PROGRAM set "STANCHION_PROGRAM=stanchion"
if not defined STANCHION_JAVA if defined JAVA_HOME set "STANCHION_JAVA=%JAVA_HOME%\bin\java.exe"
if not defined STANCHION_JAVA set "STANCHION_JAVA=java.exe"

set "MAIN_JAR="
if not exist "%STANCHION_HOME%\lib" goto no_jars
pushd "%STANCHION_HOME%\lib"
for %%j in (node-cli-*.jar) do set "MAIN_JAR=%STANCHION_HOME%\lib\%%j"
popd
if not defined MAIN_JAR goto no_jars
set "CLASSPATH=%MAIN_JAR%"

rem "call" keeps cmd from removing the outer quotes of the command.
set "JVM_OPTIONS="
for /f "usebackq delims=" %%o in (`call "%STANCHION_JAVA%" -Xmx32m io.stanchion.node.cli.launcher.JvmOptions "%STANCHION_HOME%\conf\jvm.options" %STANCHION_PROGRAM% "%~1"`) do set JVM_OPTIONS=%%o
if not defined JVM_OPTIONS goto no_options

"%STANCHION_JAVA%" "-Djava.library.path=%STANCHION_HOME%\lib\native" "-Dstanchion.home=%STANCHION_HOME%" %JVM_OPTIONS% io.stanchion.node.cli.Main %*
exit /b %ERRORLEVEL%

:no_jars
echo stanchion: "%STANCHION_HOME%" has no jars in lib; unpack the archive again 1>&2
exit /b 1

:no_options
"%STANCHION_JAVA%" --dry-run io.stanchion.node.cli.launcher.JvmOptions >nul 2>&1
if errorlevel 1 echo stanchion: no Java 17 or later found; check STANCHION_JAVA, JAVA_HOME and PATH, in this order 1>&2
exit /b 1
