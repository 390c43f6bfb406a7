# A change gets the gate and one group. Once a week, and on request, the gate and all groups run side by side.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * 0"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  plan:
    runs-on: ubuntu-24.04
    outputs:
      names: ${{ steps.all.outputs.names || '[""]' }}
    steps:
      - uses: actions/checkout@v4
      - id: all
        if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
        shell: bash
        run: .ci/plan --groups | jq --raw-output '"names=\(["gate"] + .)"' >> "$GITHUB_OUTPUT"

  run:
    name: ${{ matrix.name || 'gate and one group' }}
    needs: plan
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        name: ${{ fromJSON(needs.plan.outputs.names) }}
    container:
      image: debian:12
      options: --privileged --init # suites create namespaces and mounts
    env:
      CCACHE_DIR: /var/cache/ccache
    steps:
      - name: Install what the actions need
        run: |
          apt-get update
          apt-get install -y --no-install-recommends bzip2 ca-certificates curl git zstd
          git config --global --add safe.directory '*'
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the linters and the upgrade tests read the history
      - uses: actions/setup-go@v5
        with:
          go-version: "1.27"
          cache: false
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - uses: dtolnay/rust-toolchain@stable
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Install the tools that are too old in Debian
        run: |
          micromamba create --yes --prefix /opt/tools --channel conda-forge python="$(cat .python-version)" cmake=4.4
          echo /opt/tools/bin >> "$GITHUB_PATH"
      - uses: actions/cache@v4
        with:
          path: /var/cache/ccache
          key: ccache-${{ matrix.name }}-${{ github.sha }}
          restore-keys: |
            ccache-${{ matrix.name }}-
            ccache-
      - run: .ci/run ${NAME:+"$NAME"}
        env:
          NAME: ${{ matrix.name }}
          CI_SINCE: ${{ github.event_name == 'push' && !github.event.created && !github.event.forced && github.event.before || '' }}
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: logs-${{ matrix.name }}
          path: build/ci
