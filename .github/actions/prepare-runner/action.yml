name: Prepare the runner
description: Installs what the set-up needs on Ubuntu, and copies the clone to /opt/skep-ci, where it belongs to root.

runs:
  using: composite
  steps:
    - uses: actions/setup-node@v5
      with:
        node-version: 20
        package-manager-cache: false
    - uses: actions/setup-go@v6
      with:
        go-version: stable
        cache: false
    - uses: mamba-org/setup-micromamba@v2
      with:
        init-shell: none
    - shell: bash
      run: |
        # The set-up verifies the HAProxy packages of Debian with it.
        sudo apt-get update -qq
        sudo apt-get install -y -qq debian-archive-keyring
        # Ubuntu restricts the user namespaces that the tests of rootless mode need.
        sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
        # The tests run as root, and some start programs of the clone as other users.
        sudo cp -R "$GITHUB_WORKSPACE" /opt/skep-ci
