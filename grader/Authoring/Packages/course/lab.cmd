@echo off
rem Runs the labs command: .\lab grade LAB. The first time, it installs the course's version of the grader into .labs\tools.
rem No exit stands in parentheses, because PowerShell could then get the status 0.
setlocal
set "labs_get=Install the .NET SDK 10, which can be installed beside other versions: https://dotnet.microsoft.com/download/dotnet/10.0"
set "labs_error="
if not exist "%~dp0course\version" set "labs_error=course\version is missing. Restore the folder course, with Git or from the handout."
dotnet --list-runtimes 2> nul | findstr /b /l /c:"Microsoft.NETCore.App 10." > nul || set "labs_error=the course needs .NET 10, and this machine has only other versions. %labs_get%"
where dotnet > nul 2>&1 || set "labs_error=dotnet is not installed, or not in PATH. %labs_get%"
if defined labs_error echo lab: %labs_error% 1>&2
if defined labs_error exit /b 3
set /p labs_version=<"%~dp0course\version"
set "labs_tool=%~dp0.labs\tools\%labs_version%"
set "labs_new=%~dp0.labs\tools\new-%random%"
set "labs_files=%labs_new%\.store\labs.tool\%labs_version%\labs.tool\%labs_version%\tools\net10.0\any"
if not exist "%labs_tool%\labs.dll" (
  pushd "%~dp0"
  dotnet --version > nul 2>&1 || set "labs_error=this machine has no SDK of .NET 10. %labs_get%"
  popd
)
if not defined labs_error if not exist "%labs_tool%\labs.dll" (
  pushd "%~dp0"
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
  if exist "%labs_files%\labs.dll" (
    rem A folder can't be moved while a virus scanner reads its new files. The ping waits for a second.
    for /l %%n in (1,1,30) do if not exist "%labs_tool%" (
      move "%labs_files%" "%labs_tool%" > nul 2>&1 || ping -n 2 127.0.0.1 > nul
    )
    if not exist "%labs_tool%\labs.dll" set "labs_error=the grader could not be moved into .labs\tools. A virus scanner may hold its files. Delete .labs\tools, and try again."
  ) else (
    set "labs_error=Labs.Tool %labs_version% could not be installed from the feed 'labs' in nuget.config. If the disk is full, free some space. Otherwise check that feed, delete .labs\tools, and try again."
    if exist "%~dp0course\packages\pieces.config" set "labs_error=Labs.Tool %labs_version% could not be installed from course\packages. If the disk is full, free some space. Otherwise restore that folder, with Git or from the handout, and try again."
  )
  rmdir /s /q "%labs_new%" 2> nul
)
if defined labs_error echo lab: %labs_error% 1>&2
if defined labs_error exit /b 3
if not defined LABS_ROOT set "LABS_ROOT=%~dp0."
rem An update replaces this file while it runs, so cmd.exe must not read on after the next line.
dotnet "%labs_tool%\labs.dll" %* & call exit /b %%errorlevel%%
