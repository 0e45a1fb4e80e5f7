name: Nightly

on:
  schedule:
    # GitHub delays or drops the runs that are due at a full hour.
    - cron: '17 1 * * *'
  workflow_dispatch:

permissions:
  contents: read

concurrency: nightly

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        suite: [all, host, arm64]
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v5
        with:
          # The tests of upgrades build earlier releases from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/prepare-runner
      - name: Run the suite
        working-directory: /opt/skep-ci
        run: sudo env -i HOME=/root LANG=C.UTF-8 "PATH=$PATH" CI=true SKEP_REQUIRE_PROGRAMS=1 npm test -- ${{ matrix.suite }}
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: output-${{ matrix.suite }}
          path: /opt/skep-ci/.cache/results
          include-hidden-files: true
