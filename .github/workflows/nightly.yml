# Runs all lab scenarios and live tests, and tries the packages. That takes too long for a pull request.
# Also notices what breaks without a commit: a new version of Ansible, and a new vulnerability in a NuGet package.
name: nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions: {}

jobs:
  packages:
    uses: ./.github/workflows/test.yml
    permissions: { contents: read }
    with: { packages: true }

  labs:
    name: labs, ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: all scenarios
            versions: recommended
          - name: one cluster through all upgrades
            versions: 1.15.10 1.17.3 1.19.2 1.21.4 1.22.7 2.1.1
            tests: the_ladder
          - name: single upgrades
            versions: 1.8.4 1.10.11 1.12.9 1.18.2 1.21.4 1.22.7 2.1.1
            tests: an_upgrade_ a_failed_upgrade
          - name: older versions of Consul
            versions: 1.1.0 1.6.5 1.7.3 1.8.4 1.10.11 1.12.9 1.18.2 1.21.4 1.22.7 2.1.1
            tests: >-
              ConfigEntryConsumerTests LateNetworkTests MutationTests ReloadTests SystemdMachineTests
              consul_finds_the_installed_configuration consul_reads_special_characters finds_a_client_that_is_far_ahead
              only_the_known_panic what_the_agent_really_runs_with
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    permissions: { contents: read }
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-dotnet@v6
        with: { global-json-file: global.json }
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - uses: mamba-org/setup-micromamba@v3
        with: { init-shell: none }
      - name: Download Consul
        run: .ci/download-consul "$RUNNER_TEMP/consul" ${{ matrix.versions }}
      - name: Build the tests and the native binary
        run: |
          dotnet build -p:RestoreLockedMode=true
          .ci/check native_binary
      # The runner's image has Chromium and systemd-resolved.
      - name: Install the other programs
        run: |
          sudo env "PATH=$PATH" .ci/install
          sudo apt-get install -y --no-install-recommends faketime libnss3-tools mmdebstrap patroni postgresql \
            python3-consul2 qemu-user qemu-system-x86 debian-archive-keyring
          micromamba create -y -p "$RUNNER_TEMP/apps" -c conda-forge nomad=1.11.3 vault=2.0.1 traefik=3.7.1
          sudo ln -s "$RUNNER_TEMP"/apps/bin/{nomad,vault,traefik} /usr/local/bin
      - name: Run the labs
        env: { TESTS: "${{ matrix.tests }}" }
        run: |
          # Git refuses to read the clone of another user.
          sudo git config --system --add safe.directory "$PWD"
          xargs sudo env "PATH=$PATH" "CONSUL_BIN_DIR=$RUNNER_TEMP/consul" .ci/labs <<<"$TESTS"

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
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-dotnet@v6
        with: { global-json-file: global.json }
      # With an older Python, pip would silently choose an older Ansible.
      - uses: actions/setup-python@v7
        with: { python-version: 3.x, check-latest: true }
      - uses: mamba-org/setup-micromamba@v3
        with: { init-shell: none }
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
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-dotnet@v6
        with: { global-json-file: global.json }
      # Coverlet must find the sources, whose paths a build in CI replaces.
      - run: CI=false dotnet build -p:RestoreLockedMode=true
      - run: .ci/check coverage

  nuget-audit:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions: { contents: read }
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-dotnet@v6
        with: { global-json-file: global.json }
      - run: .ci/check nuget_audit
