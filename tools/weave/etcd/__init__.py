"""What pages state about etcd's source: links to lines, call paths and names."""
