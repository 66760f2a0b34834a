"""Packs a reader's answers into one file, for the browser, another machine or a teacher."""
