"""Exports the chapters' questions for use in a learning management system."""
