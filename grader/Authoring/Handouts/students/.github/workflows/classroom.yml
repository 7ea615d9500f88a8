# Grades the labs that a push has changed, and those that build on them. A manual run grades all labs that the student has begun.
# The points are only a forecast: students can change this file, so the instructor grades the same commit again.
name: Classroom
on:
  push:
    branches: ['**']
    paths:
      - 'labs/*/**'
      - '**.cs'
      - 'course/suites/**'
      - 'course/version'
      - '!labs/*/my-tests/**'
      - '!**.md'
  workflow_dispatch:
# A push cancels the run of the previous push, and takes over its labs. It doesn't cancel a manual run.
concurrency:
  group: classroom-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true
permissions:
  actions: read
  contents: read
jobs:
  # GitHub rounds each job up to a whole minute, so there is only one.
  grade:
    name: Grade
    if: vars.LABS_WORKFLOW != 'off'
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          # All commits, but not the contents of old files.
          fetch-depth: 0
          filter: blob:none
      - name: Find the labs to grade
        id: begun
        env:
          GH_TOKEN: ${{ github.token }}
          GIT_TERMINAL_PROMPT: 0
        run: LAST_GRADED=$(bash .github/last-graded) bash .github/begun
      - name: Look for a newer release of the course
        timeout-minutes: 1
        continue-on-error: true
        env:
          LABS_RELEASE: ${{ vars.LABS_RELEASE }}
        run: bash .github/behind
      - name: Look for the .NET SDK
        id: sdk
        if: steps.begun.outputs.labs != '[]'
        run: dotnet --version || echo 'missing=true' >> "$GITHUB_OUTPUT"
      - uses: actions/setup-dotnet@a98b56852c35b8e3190ac28c8c2271da59106c68 # v6.0.0
        if: steps.sdk.outputs.missing
        with:
          global-json-file: global.json
      - name: Grade
        id: grade
        if: steps.begun.outputs.labs != '[]'
        env:
          LABS: ${{ join(fromJSON(steps.begun.outputs.labs), ' ') }}
          DEPENDENTS: ${{ steps.begun.outputs.dependents }}
        run: |
          read -ra labs <<< "$LABS"
          bash .github/grade "${labs[@]}"
      - name: Look for work outside src
        if: success() || failure()
        run: bash .github/misplaced
      # In later runs, .github/last-graded looks for a step with this name.
      - name: Mark the commit as graded
        if: always() && (steps.grade.outputs.finished || steps.begun.outputs.labs == '[]')
        run: echo "The next push is compared with $GITHUB_SHA."
      # Each scenario has its own runner, so that the points in the reporter's table add up to its total. The reporter only repeats the
      # grade, so its failure doesn't fail the job, and no other step needs it.
      - name: Report to the classroom
        if: always() && steps.grade.outputs.runners != ''
        timeout-minutes: 1
        continue-on-error: true
        uses: classroom-resources/autograding-grading-reporter@d13b5912daf5042ac1b71bc38bdb4a6bcd61d8ca # v1
        with:
          runners: ${{ steps.grade.outputs.runners }}
