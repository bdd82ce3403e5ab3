# Builds the packages of a tag such as v0.4.0, and attaches them to its release with their checksums.
name: release
on:
  push:
    tags: ["v*"]

jobs:
  build:
    runs-on: ubuntu-latest
    container: "debian:12"  # the libraries in the Debian package fit that system
    steps:
      # Without git, the checkout has no history, and the package would not know its version.
      - run: apt-get update && apt-get install -y ca-certificates git
      - uses: actions/checkout@v5
        with: {persist-credentials: false}
      - name: The tag names this version
        run: |
          git config --global --add safe.directory "$PWD"
          test "$GITHUB_REF_NAME" = "v$(cat VERSION)"
      - run: tools/package --profiled
      - name: The packaged program gives the manual's digest
        run: |
          mkdir build/unpacked
          tar -xzf build/packages/faultline-*.tar.gz -C build/unpacked --strip-components 1
          digest=$(build/unpacked/bin/faultline run flagship | grep '^  digest')
          grep -qxF "$digest" docs/install.md
      - uses: actions/upload-artifact@v6
        with: {name: packages, path: build/packages, if-no-files-found: error}

  publish:
    needs: build
    runs-on: ubuntu-latest
    permissions: {contents: write}
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
    steps:
      - uses: actions/download-artifact@v7
        with: {name: packages}
      - run: sha256sum --check SHA256SUMS
      - run: |
          gh release view "$GITHUB_REF_NAME" >/dev/null 2>&1 ||
            gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes "See CHANGELOG.md."
          gh release upload "$GITHUB_REF_NAME" --clobber ./*
          gh release edit "$GITHUB_REF_NAME" --draft=false
