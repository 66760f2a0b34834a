"""Grades a student's own source tree as a term project, with the book's tests and random faults."""
