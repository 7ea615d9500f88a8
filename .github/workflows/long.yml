name: Long checks
on:
  schedule:
    - cron: "17 2 * * 6"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  labs:
    # A private repository pays for its minutes. There, this job starts only by hand, and so do the others, which all need it.
    if: github.event_name == 'workflow_dispatch' || github.event.repository.visibility == 'public'
    runs-on: ubuntu-latest
    timeout-minutes: 5
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - id: list
        run: |
          source .ci/labs.sh
          echo "names=$(labs_with src | jq -R -c 'split(",")')" >> "$GITHUB_OUTPUT"
  # A job may take six hours, so each lab has two.
  long:
    needs: labs
    runs-on: ubuntu-latest
    timeout-minutes: 350
    strategy:
      fail-fast: false
      matrix:
        lab: ${{ fromJSON(needs.labs.outputs.names) }}
        only: [banks, soaks]
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@a98b56852c35b8e3190ac28c8c2271da59106c68 # v6.0.0
        with:
          global-json-file: global.json
      - run: bash .ci/long --only "$ONLY" "$LAB"
        env:
          ONLY: ${{ matrix.only }}
          LAB: ${{ matrix.lab }}
  others:
    needs: labs
    runs-on: ubuntu-latest
    timeout-minutes: 350
    strategy:
      fail-fast: false
      matrix:
        only: [generated, cross, tests, lower, declared, classes, packages, release, stryker, upgrade, wine, arm64]
    # The part "arm64" takes its emulator and its libraries from Debian.
    container: ${{ matrix.only == 'arm64' && 'debian:12' || '' }}
    steps:
      - if: matrix.only == 'arm64'
        run: apt-get update -q && apt-get install -q -y --no-install-recommends ca-certificates curl git libicu72
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          # The part "upgrade" builds the commit of the last release.
          fetch-depth: 0
      - uses: actions/setup-dotnet@a98b56852c35b8e3190ac28c8c2271da59106c68 # v6.0.0
        with:
          global-json-file: global.json
      - run: bash .ci/long --only "$ONLY"
        env:
          ONLY: ${{ matrix.only }}
