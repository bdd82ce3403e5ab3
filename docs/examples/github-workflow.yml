# A workflow for a project with scenarios (*.txtpb) in its top folder. Copy it to .github/workflows/faultline.yml. Put
# a public copy of faultline on GitHub, and write its name below. A pull request from a fork gets no repository variable.
#
# Every pull request replays the past failures in tests/seeds, if there are any, and fuzzes for five minutes. The nightly
# job fuzzes for two hours with new seeds. Violations become annotations, and the seed files are kept as artifacts.
name: faultline
on:
  pull_request:
  schedule: [{cron: "17 2 * * *"}]
env:
  FAULTLINE_REPOSITORY: ""  # the owner/name of that copy
  FAULTLINE: main  # a branch is built once for each of its commits; a tag's packages are downloaded if it has a release
  PROGRAM: faultline  # for a protocol of your own, the program that CMake builds, such as build/ledger
  # For servers of your own, install them in a further step, and add --allow-programs to each command. With --pack, the
  # findings of `fuzz` replay on any machine, but the artifact then has all files that the servers read.

jobs:
  hunt:
    runs-on: ubuntu-latest
    # Docker's default profile refuses a system call that faultline needs in order to run servers.
    container: {image: "debian:12", options: --security-opt seccomp=unconfined}
    steps:
      - if: env.FAULTLINE_REPOSITORY == ''
        run: echo "::error::set FAULTLINE_REPOSITORY in this workflow" && exit 1
      - uses: actions/checkout@v5
      - run: apt-get update && apt-get install -y ca-certificates curl git
      - id: commit
        name: Find the commit of faultline
        env: {SOURCE: "${{ github.server_url }}/${{ env.FAULTLINE_REPOSITORY }}"}
        run: |
          refs=$(git ls-remote "$SOURCE" "refs/heads/$FAULTLINE" "refs/tags/$FAULTLINE")
          echo "id=$(echo "$refs" | head -n 1 | cut -f 1)" >>"$GITHUB_OUTPUT"
      # The cache and the second checkout overwrite their folders, so these have names that no project uses.
      - id: packages
        uses: actions/cache/restore@v5
        with: {path: .faultline-packages, key: "faultline-${{ env.FAULTLINE }}-${{ steps.commit.outputs.id }}"}
      - name: Download the release, if there is one
        if: steps.packages.outputs.cache-hit != 'true'
        env: {RELEASE: "${{ github.server_url }}/${{ env.FAULTLINE_REPOSITORY }}/releases/download/${{ env.FAULTLINE }}"}
        run: |
          mkdir -p .faultline-packages && cd .faultline-packages
          curl -fsSLO --retry 3 "$RELEASE/SHA256SUMS" || exit 0
          package=$(grep -o "faultline_[^/]*_$(dpkg --print-architecture).deb" SHA256SUMS) || exit 0
          curl -fsSLO --retry 3 "$RELEASE/$package"
          sha256sum --check --ignore-missing SHA256SUMS
      - if: hashFiles('.faultline-packages/*.deb') == ''
        uses: actions/checkout@v5
        with: {repository: "${{ env.FAULTLINE_REPOSITORY }}", ref: "${{ env.FAULTLINE }}", path: .faultline-source}
      - if: hashFiles('.faultline-packages/*.deb') == ''
        run: .faultline-source/tools/package && cp .faultline-source/build/packages/*.deb .faultline-packages
      - run: apt-get install -y ./.faultline-packages/*.deb
      # actions/cache would save them only after a job that has found no bug.
      - if: steps.packages.outputs.cache-hit != 'true'
        uses: actions/cache/save@v5
        with: {path: .faultline-packages, key: "${{ steps.packages.outputs.cache-primary-key }}"}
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
        with: {name: found, path: "found/violations\nfound/undecided\nfound/unshrunk\nreplay.xml\nfuzz.xml"}
