@echo off
rem Runs the labs command: .\lab grade raft. Builds the grader first if its sources have changed.
setlocal
set "grader=%~dp0grader\bin\Release\net10.0\labs.dll"
where dotnet > nul 2>&1 || (echo lab: dotnet is not installed, or not in PATH. Install the .NET SDK 10: https://dotnet.microsoft.com/download/dotnet/10.0& exit /b 3) 1>&2
dotnet "%grader%" is-built > nul 2>&1 || (
  echo Building the grader. The first time takes a minute or two.
  pushd "%~dp0"
  dotnet build grader -c Release -v q --nologo -clp:NoSummary || (popd & exit /b 3)
  popd
) 1>&2
dotnet "%grader%" %* & call exit /b %%errorlevel%%
