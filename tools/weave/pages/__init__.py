"""Parses the book's pages, builds their code excerpts, and checks their commands' output."""
