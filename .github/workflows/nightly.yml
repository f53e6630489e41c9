# Runs all lab scenarios and live tests, and tries the packages. That takes too long for a pull request.
name: nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions: {}

jobs:
  labs:
    uses: ./.github/workflows/test.yml
    permissions: { contents: read }
    with: { labs: true, packages: true }
