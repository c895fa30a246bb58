name: CI

on:
  push:
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  gate:
    if: github.event_name == 'push' || github.event_name == 'pull_request'
    runs-on: ubuntu-latest
    # .ci/run installs Chromium, PostgreSQL and Redis from Debian, which needs Debian and root.
    container: node:26-bookworm
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        job: [checks, integration, slow 1/2, slow 2/2]
    steps:
      - uses: actions/checkout@v7
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run ${{ matrix.job }}

  platforms:
    if: github.event_name == 'push' || github.event_name == 'pull_request'
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        include:
          - { os: windows-latest, node: 26 }
          - { os: macos-latest, node: 26 }
          - { os: ubuntu-latest, node: latest }
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: ${{ matrix.node }}
      - run: npm ci
      - run: npm start
      - run: npm test
      # These compare the simulator's built-in modules with those of the Node that runs them.
      - run: npm run test:slow -- test/real-code/programs/builtins.test.ts
        if: runner.os == 'Linux'

  long:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    container: node:26-bookworm
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        part:
          [
            exhaustive 1/4,
            exhaustive 2/4,
            exhaustive 3/4,
            exhaustive 4/4,
            selfcheck,
            installed,
            newest,
            servers,
            languages,
            firefox,
            windows,
          ]
    steps:
      - uses: actions/checkout@v7
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@v3
        if: matrix.part == 'servers' || matrix.part == 'languages'
      - run: .ci/run long ${{ matrix.part }}
