@echo off
rem Runs the command line of Quorate on the Java of JAVA_HOME, or else of the PATH.
rem QUORATE_JAVA_OPTS has further options for Java, such as -Xmx1g.
setlocal
set "QUORATE_JAVA="
for %%j in (java.exe) do set "QUORATE_JAVA=%%~$PATH:j"
if defined JAVA_HOME set "QUORATE_JAVA=%JAVA_HOME%\bin\java.exe"
if not exist "%QUORATE_JAVA%" (
  echo quorate: java.exe was not found; install Java 25 or newer, or correct JAVA_HOME 1>&2
  exit /b 125
)
"%QUORATE_JAVA%" %QUORATE_JAVA_OPTS% -jar "%~dp0..\lib\quorate.jar" %*
exit /b %ERRORLEVEL%
