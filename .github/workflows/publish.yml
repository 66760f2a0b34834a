# Builds both editions with etcd's source and the volumes, checks them, and deploys them to GitHub
# Pages. Run it by hand to publish without the tests. After a push, the workflow `book` calls it.
name: publish
on: [workflow_dispatch, workflow_call]

jobs:
  publish:
    if: github.ref == 'refs/heads/main'
    runs-on: ubuntu-latest
    container: { image: "debian:12", options: --init } # init reaps the browser's processes
    timeout-minutes: 90
    concurrency:
      group: pages # no other run may publish between the last two steps
      queue: max # otherwise an older run could cancel the newest while that one waits
    permissions: { contents: read, pages: write, id-token: write }
    environment: { name: github-pages, url: "${{ steps.publish.outputs.page_url }}" }
    env:
      BOOK_REPOSITORY: ${{ github.server_url }}/${{ github.repository }}
      BOOK_ETCD_SOURCE: required
      CUSTOM_URL: ${{ vars.BOOK_URL }}
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates
      - uses: actions/checkout@v7
      # git tells the commit only where it trusts a folder of another user.
      - run: git config --global --add safe.directory "$PWD"
      - run: sh tools/toolchain.sh python cmake node
      - name: Find the site's address, which has no path for a repository named OWNER.github.io
        run: |
          host=$(echo "$GITHUB_REPOSITORY_OWNER.github.io" | tr '[:upper:]' '[:lower:]')
          path=${GITHUB_REPOSITORY#*/}
          if echo "$path" | grep -qixF "$host"; then path=; fi
          echo "BOOK_URL=${CUSTOM_URL:-https://$host/$path}" >> "$GITHUB_ENV"
      - run: ./book read --no-serve --language zh
      - run: ./book pdf
      - run: ./book epub
      - run: .ci/forbid-skips ./book test --only published
      - uses: actions/upload-pages-artifact@v5
        with: { path: build/site }
      - id: main
        name: Find the newest commit, because an older run may finish later or be repeated
        run: |
          newest=$(git ls-remote --exit-code origin refs/heads/main)
          sha=${newest%%[[:space:]]*}
          echo "sha=$sha" >> "$GITHUB_OUTPUT"
          [ "$sha" = "$GITHUB_SHA" ] || echo "::notice::Not published, because main is now at $sha."
      - id: publish
        if: steps.main.outputs.sha == github.sha
        uses: actions/deploy-pages@v5
