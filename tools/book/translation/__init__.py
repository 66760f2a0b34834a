"""Maintains and checks the translation catalogues in locale/."""
