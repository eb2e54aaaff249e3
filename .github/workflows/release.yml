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

  packages:
    needs: test
    runs-on: ubuntu-latest
    permissions:
      contents: read
      # npm signs the provenance with this token.
      id-token: write
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 24
          registry-url: https://registry.npmjs.org
      - run: npm run release -- publish
        env:
          NODE_AUTH_TOKEN: ${{ secrets.NPM_TOKEN }}

  site:
    needs: packages
    runs-on: ubuntu-latest
    permissions:
      contents: read
      pages: write
      id-token: write
    environment: github-pages
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - uses: actions/configure-pages@v5
        id: pages
      - run: npm run docs -- --base '${{ steps.pages.outputs.base_path }}/'
      - uses: actions/upload-pages-artifact@v3
        with:
          path: docs/site/dist
      - uses: actions/deploy-pages@v4
