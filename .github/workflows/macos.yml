# Installs the client on a Mac as the manual says, and tries what needs no node: nodes run only on Linux.
name: macOS client
on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  client:
    runs-on: macos-15
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
          persist-credentials: false
      - name: Install
        run: |
          git checkout -B main
          brew tap quorate/quorate "$PWD"
          brew install --HEAD quorate/quorate/quorate
      - name: Try it
        run: |
          brew test --HEAD quorate/quorate/quorate
          python3 tests/deploy/client_alone_test.py "$(brew --prefix)/bin"
