# Attaches the tarballs of kvorum and @kvorum/sdk to the release of a version tag. Publishing to npm is manual.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: write

jobs:
  tarballs:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          # The dependencies' install scripts do not need the token that may write to the repository.
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          # A release is built without a cache that other workflows can write.
          package-manager-cache: false
      - name: Check that the tag names the package's version
        run: test "$GITHUB_REF_NAME" = "v$(node -p 'require("./package.json").version')"
      - run: npm run test:package -- --tags-filter '!full'
      - name: Pack
        run: |
          npm run build
          npm pack --ignore-scripts --pack-destination "$RUNNER_TEMP" . ./dist/sdk
      - name: Attach the tarballs
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          gh release view "$GITHUB_REF_NAME" >/dev/null 2>&1 ||
            gh release create "$GITHUB_REF_NAME" --verify-tag --notes "CHANGELOG.md has the changes, and docs/operations/upgrading.md the upgrade steps."
          gh release upload "$GITHUB_REF_NAME" --clobber "$RUNNER_TEMP"/kvorum-*.tgz
