# Publishes the packages and the site when `npm run release -- version` has made a tag. See docs/releasing.md.
name: Release

on:
  push:
    tags: ['v*']

concurrency: release

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/ci.yml
    with:
      full: true

  packages:
    needs: test
    runs-on: ubuntu-latest
    permissions:
      contents: read
      # npm trusts this workflow by its short-lived token, and signs the provenance with it.
      id-token: write
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 24
          registry-url: https://registry.npmjs.org
          package-manager-cache: false
      # Trusted publishing needs npm 11.5.1 or later.
      - run: npm install --global "$(node -p "require('./package.json').packageManager")"
      - run: npm run release -- publish

  site:
    needs: packages
    runs-on: ubuntu-latest
    permissions:
      contents: read
      pages: write
      id-token: write
    environment: github-pages
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 24
      - uses: actions/configure-pages@v6
        id: pages
      - run: npm run docs -- --base '${{ steps.pages.outputs.base_path }}/'
      - uses: actions/upload-pages-artifact@v5
        with:
          path: docs/site/dist
      - uses: actions/deploy-pages@v5
