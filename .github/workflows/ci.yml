# Runs the gate for each push and pull request, and the full tier each night.
name: CI

on:
  push:
  pull_request:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

env:
  TIER: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && 'full' || '' }}

jobs:
  test:
    runs-on: ubuntu-latest
    # The scripts install Debian's packages. Ubuntu's Chromium is a snap, which they cannot drive.
    container:
      image: debian:bookworm
      # Tests kill processes, and need the dead ones to disappear.
      options: --init --shm-size 1g
    timeout-minutes: 150
    steps:
      - name: Install git and Maven
        run: apt-get update && apt-get install --yes --no-install-recommends ca-certificates git maven procps xz-utils
      - uses: actions/checkout@v4
        with:
          # The stage upgrade needs the tag of the last release.
          fetch-depth: 0
          persist-credentials: false
      - name: Trust the checkout, which belongs to another user
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          # The last one is the default.
          java-version: |
            25
            17
          cache: maven
      - uses: actions/setup-node@v4
        if: env.TIER == 'full'
        with:
          node-version: 20
      - name: Run the tier
        shell: bash
        env:
          LANG: C.UTF-8
        run: JAVA25_HOME="$JAVA_HOME_25_X64" .ci/run ${TIER:+"$TIER"}
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: test-reports
          path: '**/target/surefire-reports'
