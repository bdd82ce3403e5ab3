# A workflow for a project with scenarios (*.txtpb) in its top folder. Copy it to .github/workflows/faultline.yml. Set
# the repository variable FAULTLINE_REPOSITORY to the owner/name of a public copy of faultline on GitHub.
#
# Every pull request replays the past failures in tests/seeds, if there are any, and fuzzes for five minutes. The nightly
# job fuzzes for two hours with new seeds. Violations become annotations, and their seed files are kept as artifacts.
name: faultline
on:
  pull_request:
  schedule: [{cron: "17 2 * * *"}]
env:
  FAULTLINE: main  # prefer a release's tag, whose packages are downloaded; a branch is built once for each of its commits
  PROGRAM: faultline  # for a protocol of your own, the program that CMake builds, such as build/ledger
  # For servers of your own, install them in a further step, and add --allow-programs to each command. With --pack, the
  # findings of `fuzz` replay on any machine, but the artifact then has all files that the servers read.

jobs:
  hunt:
    runs-on: ubuntu-latest
    # Docker's default profile refuses a system call that faultline needs in order to run servers.
    container: {image: "debian:12", options: --security-opt seccomp=unconfined}
    steps:
      - if: vars.FAULTLINE_REPOSITORY == ''
        run: echo "::error::set the repository variable FAULTLINE_REPOSITORY" && exit 1
      - uses: actions/checkout@v5
      - run: apt-get update && apt-get install -y ca-certificates curl git
      - id: commit
        name: Find the commit of faultline
        env: {SOURCE: "${{ github.server_url }}/${{ vars.FAULTLINE_REPOSITORY }}"}
        run: |
          refs=$(git ls-remote "$SOURCE" "refs/heads/$FAULTLINE" "refs/tags/$FAULTLINE")
          echo "id=$(echo "$refs" | head -n 1 | cut -f 1)" >>"$GITHUB_OUTPUT"
      - id: packages
        uses: actions/cache@v5
        with: {path: packages, key: "faultline-${{ env.FAULTLINE }}-${{ steps.commit.outputs.id }}"}
      - name: Download the release, if there is one
        if: steps.packages.outputs.cache-hit != 'true'
        env: {RELEASE: "${{ github.server_url }}/${{ vars.FAULTLINE_REPOSITORY }}/releases/download/${{ env.FAULTLINE }}"}
        run: |
          mkdir -p packages && cd packages
          curl -fsSLO --retry 3 "$RELEASE/SHA256SUMS" || exit 0
          package=$(grep -o "faultline_[^/]*_$(dpkg --print-architecture).deb" SHA256SUMS) || exit 0
          curl -fsSLO --retry 3 "$RELEASE/$package"
          sha256sum --check --ignore-missing SHA256SUMS
      - if: hashFiles('packages/*.deb') == ''
        uses: actions/checkout@v5
        with: {repository: "${{ vars.FAULTLINE_REPOSITORY }}", ref: "${{ env.FAULTLINE }}", path: faultline}
      - if: hashFiles('packages/*.deb') == ''
        run: faultline/tools/package && cp -r faultline/build/packages .
      - run: apt-get install -y ./packages/*.deb
      - if: env.PROGRAM != 'faultline'
        run: |
          apt-get install -y cmake ninja-build g++ libabsl-dev libprotobuf-dev protobuf-compiler libcli11-dev
          cmake -B build -G Ninja -DCMAKE_BUILD_TYPE=Release
          cmake --build build
      - run: $PROGRAM replay tests/seeds --expect holds --allow-empty --junit replay.xml
      - if: github.event_name == 'pull_request'
        run: $PROGRAM fuzz ./*.txtpb --explore --for 5m --junit fuzz.xml
      - if: github.event_name == 'schedule'
        run: $PROGRAM fuzz ./*.txtpb --explore --for 2h --keep-going --seed "$(date +%Y%m%d)000000" --junit fuzz.xml
      - if: always()
        uses: actions/upload-artifact@v6
        with: {name: found, path: "found/violations\nreplay.xml\nfuzz.xml"}
