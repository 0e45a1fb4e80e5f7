name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    # .ci/run ends by itself within 90 minutes.
    timeout-minutes: 95
    steps:
      - uses: actions/checkout@v5
        with:
          # The tests of upgrades build earlier releases from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 20
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Prepare the runner
        run: |
          # The set-up verifies the HAProxy packages of Debian with it.
          sudo apt-get update -qq
          sudo apt-get install -y -qq debian-archive-keyring
          # Ubuntu restricts the user namespaces that the tests of rootless mode need.
          sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
          # The tests run as root, and some start programs of the clone as other users.
          sudo cp -R "$GITHUB_WORKSPACE" /opt/skep-ci
      - name: Run .ci/run
        working-directory: /opt/skep-ci
        run: sudo env "PATH=$PATH" CI=true .ci/run
