# Calls the stages of .ci/run. It has never run, because the repository is not hosted yet.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch: # also runs the stages of --all

permissions:
  contents: read

jobs:
  quick:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, ubuntu-24.04-arm, macos-15]
        java: [17, 21, 25]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: ${{ matrix.java }}
          cache: maven
      - run: .ci/run quick

  stages:
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    container:
      image: debian:12
      options: --privileged --init # Some tests mount volumes and create namespaces.
    steps:
      - run: apt-get update && apt-get install -y bzip2 curl git && git config --global safe.directory "$PWD"
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # Earlier releases are built from the history.
      - uses: mamba-org/setup-micromamba@v2
      - run: .ci/run ${{ github.event_name == 'workflow_dispatch' && '--all' || '' }}
        env:
          HOME: /root # Java takes the Maven repository from there, whatever the runner sets.
          GIT_CONFIG_GLOBAL: /github/home/.gitconfig
