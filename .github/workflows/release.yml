name: Release

on:
  push:
    tags: ['v*']

permissions: {}

jobs:
  # It runs the code of many npm packages, so it may only read.
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@v5
        with:
          # The tests of upgrades build earlier releases from the history.
          fetch-depth: 0
          persist-credentials: false
      - name: Compare the tag with the version
        run: |
          version=$(node -p "require('./package.json').version")
          if [ "$GITHUB_REF_NAME" != "v$version" ]; then
            echo "The tag is $GITHUB_REF_NAME, but package.json has the version $version. Delete the tag, and commit the version first." >&2
            exit 1
          fi
      - uses: ./.github/actions/prepare-runner
      - name: Test and pack
        working-directory: /opt/skep-ci
        run: sudo env -i HOME=/root LANG=C.UTF-8 "PATH=$PATH" CI=true TROUBLE_MINUTES=1 npm run release
      - uses: actions/upload-artifact@v6
        with:
          name: release
          path: /opt/skep-ci/dist/release-*/*
          if-no-files-found: error
          compression-level: 0

  # It may write, and runs no code of the repository.
  attach:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: release
      - name: Attach the files to the release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          cd "release-${GITHUB_REF_NAME#v}"
          sha256sum --check --strict SHA256SUMS
          # A release that was written on GitHub's pages exists already. Files that it has are never replaced.
          if gh release view "$GITHUB_REF_NAME" >/dev/null 2>&1; then
            gh release upload "$GITHUB_REF_NAME" ./*
          else
            gh release create "$GITHUB_REF_NAME" --verify-tag --title "skep ${GITHUB_REF_NAME#v}" \
              --notes "Read CHANGELOG.md before you upgrade." ./*
          fi
