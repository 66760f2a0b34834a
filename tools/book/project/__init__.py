"""A tree of one's own as a term's project: marked by the book's tests, and by random faults."""
