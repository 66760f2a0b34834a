"""`./book own`: a source tree in which the reader implements the node, one stage at a time."""
