"""Compatibility tests that send the same requests to etcd and raftetcd and compare the
responses."""
