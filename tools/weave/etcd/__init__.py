"""Parses the pages' references to etcd's source: links to lines, call paths and names."""
