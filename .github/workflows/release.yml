# Publishes a tagged version to npm. docs/releasing.md has the one-time setup.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  publish:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    permissions:
      contents: read
      # npm accepts this workflow's identity in place of a token, and signs the provenance with it.
      id-token: write
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: node .ci/check-release.mjs "$GITHUB_REF_NAME"
      - run: npm ci
      - run: npm run check
      - run: npm publish --provenance --access public
