# Every suite: a part of each for a change, and all of them every night.
name: ci

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 3 * * *"

permissions:
  contents: read

jobs:
  suites:
    runs-on: ubuntu-latest
    # The nightly run with --full gets twice its usual time (CONTRIBUTING.md).
    timeout-minutes: ${{ github.event_name == 'schedule' && 360 || 90 }}
    steps:
      - uses: actions/checkout@v7
        with:
          # The rolling upgrade starts an earlier release.
          fetch-depth: 0
      - uses: actions/setup-node@v7
        with:
          node-version: 24
      # For test/deployment/kubernetes/install-tools.sh.
      - if: github.event_name == 'schedule'
        uses: mamba-org/setup-micromamba@v3
      # Ubuntu's chromium package is a snap; the runner has Chrome. Root may install packages and create namespaces.
      - run: sudo env "PATH=$PATH" "PROPERTY_SEED=$PROPERTY_SEED" KVORUM_BROWSER=/usr/bin/google-chrome .ci/run ${{ github.event_name == 'schedule' && '--full' || '' }}
        env:
          # Property tests try new inputs every night.
          PROPERTY_SEED: ${{ github.event_name == 'schedule' && github.run_number || 1 }}
