# Publishes the tarballs, the packages and the site when `npm run release -- version` has made a tag. See docs/internals/releasing.md.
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

  # It does not wait for npm, because these tarballs install without our names there.
  tarballs:
    needs: test
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 24
          package-manager-cache: false
      - run: npm run pack -- "$RUNNER_TEMP/tarballs"
      # A second run completes a draft. It leaves a published release alone, because lock files have the checksums of its tarballs.
      - name: Attach the tarballs to the release
        env:
          GH_TOKEN: ${{ github.token }}
          IS_PRERELEASE: ${{ contains(github.ref_name, '-') }}
        run: |
          tag=$GITHUB_REF_NAME
          notes="To install a tarball, see $GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$tag/docs/installation.md"
          gh release view "$tag" || gh release create "$tag" --draft --verify-tag --title "Millrace ${tag#v}" --notes "$notes"
          is_draft=$(gh release view "$tag" --json isDraft --jq .isDraft)
          if [ "$is_draft" = true ]; then
            gh release upload "$tag" "$RUNNER_TEMP"/tarballs/*.tgz --clobber
            gh release edit "$tag" --draft=false --prerelease="$IS_PRERELEASE"
          fi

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
