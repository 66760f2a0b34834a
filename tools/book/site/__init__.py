"""Builds the website in build/site from the sources."""
