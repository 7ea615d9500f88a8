name: CI
on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
permissions:
  contents: read
jobs:
  run:
    # .ci/install gets some linters with conda, which the image of Ubuntu 26.04 lacks.
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@a98b56852c35b8e3190ac28c8c2271da59106c68 # v6.0.0
        with:
          global-json-file: global.json
      - run: bash .ci/run
  # Each step runs in the system's own shell, so Windows uses lab.cmd. A failed step skips no other, so one run shows all faults.
  laptop:
    # A private repository pays for its minutes, and most for those of macOS. There, this job starts only by hand.
    if: github.event_name == 'workflow_dispatch' || !github.event.repository.private
    strategy:
      fail-fast: false
      matrix:
        include:
          - { system: windows-latest, lab: .\lab.cmd }
          - { system: macos-latest, lab: ./lab }
          - { system: ubuntu-24.04-arm, lab: ./lab }
    runs-on: ${{ matrix.system }}
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@a98b56852c35b8e3190ac28c8c2271da59106c68 # v6.0.0
        with:
          global-json-file: global.json
      # The two commands of the README.
      - run: ./lab grade raft --submission solutions-private
      - run: dotnet test
        if: ${{ !cancelled() }}
      - name: Repeat trials that were recorded on Linux
        if: ${{ !cancelled() }}
        run: dotnet test grader/tests/Labs.Grader.Tests --no-build --filter RecordedTrialTests
      - run: ${{ matrix.lab }} run kv-raft --submission solutions-private --servers 5 --duration 20s --faults "kill,pause,cut"
        if: ${{ !cancelled() }}
      - run: ${{ matrix.lab }} run map-reduce --submission solutions-private --input grader/reference
        if: ${{ !cancelled() }}
      - run: dotnet test framework/tests/Labs.Runtime.Tests --no-build --filter TestCategory=Thorough
        if: ${{ !cancelled() }}
      - run: ${{ matrix.lab }} handout "${{ runner.temp }}/students"
        if: ${{ !cancelled() }}
      - name: Use the handout's own launcher
        if: ${{ !cancelled() }}
        run: ${{ matrix.lab }} grade kv-server --part A --trials 1 --submission "${{ github.workspace }}/solutions-private"
        working-directory: ${{ runner.temp }}/students
      # Unlike dotnet, this MSBuild runs on .NET Framework. The SDK 10 needs its version 18.
      - name: Build the handout with Visual Studio's MSBuild
        if: ${{ !cancelled() && runner.os == 'Windows' }}
        shell: pwsh
        run: |
          $vswhere = "${env:ProgramFiles(x86)}\Microsoft Visual Studio\Installer\vswhere.exe"
          $msbuild = & $vswhere -latest -version 18.0 -requires Microsoft.Component.MSBuild -find 'MSBuild\Current\Bin\msbuild.exe'
          if (-not $msbuild) { throw 'This runner has no Visual Studio 2026 or later.' }
          & $msbuild Labs.sln -restore -maxCpuCount -verbosity:minimal
        working-directory: ${{ runner.temp }}/students
