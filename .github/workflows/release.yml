name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  package:
    # The runtime of the archive comes from the JDK. Temurin's runs on older distributions, too.
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - name: Install the tools
        run: sudo apt-get update && sudo apt-get install -y --no-install-recommends binutils rpm
      - name: Make the packages
        env:
          FLIP_REPOSITORY_URL: ${{ github.server_url }}/${{ github.repository }}
        run: bin/package
      - name: Check that the tag names this version
        run: ls "target/dist/flip-${GITHUB_REF_NAME#v}.cdx.json"
      - name: Build the image
        run: docker build -f Containerfile --build-arg "ARCHIVE=flip-${GITHUB_REF_NAME#v}-linux-x86_64.tar.gz" target/dist
      - uses: actions/upload-artifact@v5
        with:
          name: packages
          path: target/dist

  vulnerabilities:
    uses: ./.github/workflows/vulnerabilities.yml

  draft:
    needs: [package, vulnerabilities]
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v5
        with:
          name: packages
          path: target/dist
      # GitHub would do this to the names of the files, but not to their list.
      - name: Replace each tilde by a dot
        working-directory: target/dist
        run: |
          for file in *~*; do [ ! -e "$file" ] || mv "$file" "${file//\~/.}"; done
          sed -i 's/~/./g' SHA256SUMS
          sha256sum --check SHA256SUMS
      - name: Sign the packages, if there is a key
        env:
          SIGNING_KEY: ${{ secrets.SIGNING_KEY }}
        run: |
          if [ -z "$SIGNING_KEY" ]; then
            echo "::warning::The packages are not signed, because there is no secret SIGNING_KEY."
            exit 0
          fi
          sudo apt-get update && sudo apt-get install -y --no-install-recommends apt-utils rpm
          GNUPGHOME=$(mktemp -d)
          export GNUPGHOME
          trap 'gpgconf --kill gpg-agent; rm -rf "$GNUPGHOME"' EXIT
          printenv SIGNING_KEY | gpg --batch --import
          bin/package --sign "$(gpg --list-secret-keys --with-colons | awk -F: '$1 == "fpr" { print $10; exit }')"
          # A release cannot have a folder.
          tar -C target/dist -czf target/dist/apt-repository.tar.gz apt
          rm -r target/dist/apt
      - name: Draft the release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
          IS_CANDIDATE: ${{ contains(github.ref_name, '-') }}
        run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --prerelease="$IS_CANDIDATE" --notes "See CHANGELOG.md." target/dist/*
