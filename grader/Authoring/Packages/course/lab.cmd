@echo off
rem Runs the labs command: .\lab grade LAB. The first time, it installs the course's version of the grader into .labs\tools.
setlocal
set "labs_get=Install the .NET SDK 10, which can stand beside other versions: https://dotnet.microsoft.com/download/dotnet/10.0"
where dotnet > nul 2>&1 || (echo lab: dotnet is not installed, or not in PATH. %labs_get%& exit /b 3) 1>&2
dotnet --list-runtimes | findstr /b /l /c:"Microsoft.NETCore.App 10." > nul || (echo lab: the course needs .NET 10, and this machine has only other versions. %labs_get%& exit /b 3) 1>&2
if not exist "%~dp0course\version" (echo lab: course\version is missing. Restore the folder course, with Git or from the handout.& exit /b 3) 1>&2
set /p labs_version=<"%~dp0course\version"
set "labs_tool=%~dp0.labs\tools\%labs_version%"
set "labs_new=%~dp0.labs\tools\new-%random%"
if not exist "%labs_tool%\labs.dll" (
  pushd "%~dp0"
  dotnet --version > nul 2>&1 || (popd& echo lab: this machine has no SDK of .NET 10. %labs_get%& exit /b 3) 1>&2
  echo Installing the grader. This takes a few seconds. 1>&2
  if exist course\packages\pieces.config (
    mkdir "%labs_new%"
    copy course\packages\pieces.config "%labs_new%" > nul
    copy /b course\packages\Labs.Tool.nupkg.1 "%labs_new%\Labs.Tool.0.nupkg" > nul
    for %%n in (2 3 4 5 6 7 8 9) do if exist course\packages\Labs.Tool.nupkg.%%n copy /b /y "%labs_new%\Labs.Tool.0.nupkg"+course\packages\Labs.Tool.nupkg.%%n "%labs_new%\Labs.Tool.0.nupkg" > nul
    dotnet tool install Labs.Tool --version %labs_version% --tool-path "%labs_new%" --configfile "%labs_new%\pieces.config" > nul
  ) else (
    dotnet tool install Labs.Tool --version %labs_version% --tool-path "%labs_new%" > nul
  )
  popd
  if not exist "%labs_tool%" move "%labs_new%\.store\labs.tool\%labs_version%\labs.tool\%labs_version%\tools\net10.0\any" "%labs_tool%" > nul 2>&1
  rmdir /s /q "%labs_new%" 2> nul
)
if not exist "%labs_tool%\labs.dll" (echo lab: Labs.Tool %labs_version% could not be installed from the feed 'labs' in nuget.config. Check that feed, delete .labs\tools, and try again.& exit /b 3) 1>&2
if not defined LABS_ROOT set "LABS_ROOT=%~dp0."
rem An update replaces this file while it runs, so cmd.exe must not read on after the next line.
dotnet "%labs_tool%\labs.dll" %* & call exit /b %%errorlevel%%
