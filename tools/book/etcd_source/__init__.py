"""etcd's source at the pinned commits: downloading it, and verifying what pages say about it."""
