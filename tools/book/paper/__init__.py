"""Converts the built pages to PDF and EPUB, with one volume for each part and language.

`volume` extracts and combines the pages' content, and `pdf` and `epub` write it to a file."""
