"""The book as PDF and EPUB, a volume for each part and language, made from the built pages.

`volume` takes the pages apart and joins them again; `pdf` and `epub` bind what it gives them.
"""
