version: 2
updates:
  - package-ecosystem: nuget
    directory: /
    schedule:
      interval: monthly
    groups:
      packages:
        update-types: [minor, patch]
    ignore:
      # Suites and students' tests get these packages through Labs, so a new major version could break them.
      # See grader/reference/compatibility.md.
      - dependency-name: Microsoft.NET.Test.Sdk
        update-types: ["version-update:semver-major"]
      - dependency-name: Mono.Cecil
        update-types: ["version-update:semver-major", "version-update:semver-minor"]
      - dependency-name: Nerdbank.Streams
        update-types: ["version-update:semver-major"]
      - dependency-name: NUnit
        update-types: ["version-update:semver-major"]
      - dependency-name: NUnit3TestAdapter
        update-types: ["version-update:semver-major"]
      - dependency-name: System.IO.Hashing
        update-types: ["version-update:semver-major"]
  - package-ecosystem: github-actions
    directories:
      - /
      - /grader/Authoring/Handouts/students/.github/workflows
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]
