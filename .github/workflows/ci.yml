# Runs the steps of .ci/run as parallel jobs. The nightly run has the full forms with new seeds, and the tests with the clock ahead.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
    inputs:
      full:
        description: Run the full forms
        type: boolean
  workflow_call:

permissions:
  contents: read

env:
  TURBO_TELEMETRY_DISABLED: '1'

jobs:
  checks:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - run: npm run check
      - run: npm run docs

  test:
    name: npm test, Node.js ${{ matrix.node }}
    strategy:
      fail-fast: false
      matrix:
        node: [20, 22, 24]
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: ${{ matrix.node }}
      - run: npm install --global "$(node -p "require('./package.json').packageManager")"
      - run: .ci/install short
      - run: npm test
      - name: Run the short tests with the seeds of this night
        if: github.event_name == 'schedule'
        run: |
          seed=$(.ci/nightly-seed)
          echo "To repeat this run: npm test -- --first-seed $seed" | tee -a "$GITHUB_STEP_SUMMARY"
          npm test -- --first-seed "$seed"
      - if: github.event_name == 'schedule' || inputs.full
        run: npm test -- --days-ahead 40 && npm test -- --days-ahead 1826

  # The tests that need Linux or a third-party program skip themselves, with the reason.
  laptops:
    name: npm test, ${{ matrix.os }}
    strategy:
      fail-fast: false
      matrix:
        os: [windows-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - run: npm test

  long:
    name: ${{ matrix.suite }}, Node.js ${{ matrix.node }}
    strategy:
      fail-fast: false
      matrix:
        suite: [kubernetes, windows, connectors, crash, compatibility, simulation, end-to-end]
        node: [20, 22, 24]
    runs-on: ubuntu-latest
    # .ci/install installs Debian's packages. Some tests create network namespaces.
    container:
      image: node:${{ matrix.node }}-bookworm
      options: --init --privileged
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
          # The upgrade tests build earlier releases from the history.
          fetch-depth: 0
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: npm install --global "$(node -p "require('./package.json').packageManager")"
      - run: .ci/install ${{ matrix.suite }}
      - name: Choose the seeds of this night
        if: github.event_name == 'schedule'
        run: |
          seed=$(.ci/nightly-seed)
          echo "To repeat this run: npm run test:long -- ${{ matrix.suite }} --full --first-seed $seed" | tee -a "$GITHUB_STEP_SUMMARY"
          echo "MILLRACE_FIRST_SEED=$seed" >>"$GITHUB_ENV"
      - run: npm run test:long -- ${{ matrix.suite }} ${{ (github.event_name == 'schedule' || inputs.full) && '--full' || '' }}
