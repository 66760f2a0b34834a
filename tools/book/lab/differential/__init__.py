"""Generated requests in a cluster of etcd and raftetcd, whose members must stay equal."""
