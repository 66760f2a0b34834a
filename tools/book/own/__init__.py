"""`./book own`: a source tree in which the reader implements the node, one stage at a time.

Each stage omits the bodies of the new functions that its chapters must show, so a new chapter is
included automatically. suspects.py finds a faulty function. `./book own run` adds driver/ to the
tree's copy in build/; the check `own-run` runs it at one stage, and `own-run-stages` at all.
"""
