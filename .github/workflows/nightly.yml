# Runs all lab scenarios and live tests, and tries the packages. That takes too long for a pull request.
# Also notices what breaks without a commit: a new version of Ansible, and a new vulnerability in a NuGet package.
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

  # The engine uses Ansible's internals, so these versions are not pinned on purpose.
  ansible:
    name: the newest ${{ matrix.name }} of ansible-core
    strategy:
      fail-fast: false
      matrix:
        include:
          - { name: release, pre: "false" }
          - { name: pre-release, pre: "true" }
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions: { contents: read }
    steps:
      - uses: actions/checkout@v4
        with: { persist-credentials: false }
      - uses: actions/setup-dotnet@v4
        with: { global-json-file: global.json }
      # With an older Python, pip would silently choose an older Ansible.
      - uses: actions/setup-python@v5
        with: { python-version: 3.x, check-latest: true }
      - name: Install Ansible
        env: { PIP_PRE: "${{ matrix.pre }}" }
        run: |
          python -m venv "$RUNNER_TEMP/ansible"
          "$RUNNER_TEMP/ansible/bin/pip" install ansible-core
          echo "$RUNNER_TEMP/ansible/bin" >>"$GITHUB_PATH"
      - name: Prepare the lab
        run: |
          dotnet build tests/ConsulGen.IntegrationTests -p:RestoreLockedMode=true
          sudo env "PATH=$PATH" .ci/install
          .ci/download-consul "$RUNNER_TEMP/consul" 1.21.4
      - name: Export hosts, and choose their connections
        run: sudo env "PATH=$PATH" "CONSUL_BIN_DIR=$RUNNER_TEMP/consul" .ci/labs AnsibleVersionTests
      - name: Deploy clusters
        run: |
          for scenario in short connections; do
            sudo env "PATH=$PATH" "CONSUL_BIN_DIR=$RUNNER_TEMP/consul" \
              tests/lab/lab.sh tests/lab/scenarios/prod.yml "$PWD/tests/lab/scenarios/$scenario.sh"
          done

  coverage:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    permissions: { contents: read }
    steps:
      - uses: actions/checkout@v4
        with: { persist-credentials: false }
      - uses: actions/setup-dotnet@v4
        with: { global-json-file: global.json }
      # Coverlet must find the sources, whose paths a build in CI replaces.
      - run: CI=false dotnet build -p:RestoreLockedMode=true
      - run: .ci/check coverage

  nuget-audit:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions: { contents: read }
    steps:
      - uses: actions/checkout@v4
        with: { persist-credentials: false }
      - uses: actions/setup-dotnet@v4
        with: { global-json-file: global.json }
      - run: .ci/check nuget_audit
