# Grades a class on GitHub's machines. Put this file in .github/workflows of a new private repository, the output of 'labs handout' in
# course/, and the submissions in class/: archives, or folders without .git. Git doesn't store the files of a clone inside another
# repository, so clones would be empty. Give the repository a secret LABS_SEED_SECRET, such as the output of 'openssl rand -hex 32'.
# Without it, the class is graded with the seeds that students know.
name: grade a class
on:
  workflow_dispatch:
    inputs:
      lab: { description: The lab, required: true }
permissions:
  contents: read
env:
  LAB: ${{ github.event.inputs.lab }}
jobs:
  share:
    runs-on: ubuntu-latest
    strategy:
      fail-fast: false
      matrix:
        share: [1, 2, 3, 4, 5, 6, 7, 8]
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-dotnet@v6
        with: { global-json-file: course/global.json }
      # Status 1 means that points were lost, which is not an error.
      - run: |
          if [ -n "$SECRET" ]; then printf %s "$SECRET" > "$RUNNER_TEMP/secret" && set -- --seed-secret "$RUNNER_TEMP/secret"; fi
          unset SECRET
          sh course/lab batch "$LAB" class --out results --resume "$@" --shard ${{ matrix.share }}/${{ strategy.job-total }} || [ $? -eq 1 ]
        env: { SECRET: "${{ secrets.LABS_SEED_SECRET }}" }
      - uses: actions/upload-artifact@v7
        # If the grader failed for a student, the results of the others still count.
        if: always()
        with: { name: "share-${{ matrix.share }}", path: results, overwrite: true }
  overview:
    needs: share
    if: always()
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-dotnet@v6
        with: { global-json-file: course/global.json }
      - uses: actions/download-artifact@v8
        with: { pattern: share-*, path: results, merge-multiple: true }
      - run: |
          if [ -n "$SECRET" ]; then printf %s "$SECRET" > "$RUNNER_TEMP/secret" && set -- --seed-secret "$RUNNER_TEMP/secret"; fi
          unset SECRET
          sh course/lab batch "$LAB" class --out results --resume "$@" || [ $? -eq 1 ]
        env: { SECRET: "${{ secrets.LABS_SEED_SECRET }}" }
      - uses: actions/upload-artifact@v7
        if: always()
        with: { name: results, path: results, overwrite: true }
