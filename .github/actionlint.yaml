paths:
  .github/workflows/publish.yml:
    ignore:
      # actionlint 1.7.12 does not know this key, which GitHub added in May 2026:
      # https://github.blog/changelog/2026-05-07-github-actions-concurrency-groups-now-allow-larger-queues
      - unexpected key "queue" for "concurrency" section
