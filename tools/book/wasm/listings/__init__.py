"""Builds the packs with which a page runs a chapter's tests on the reader's edits.

`book.listings.offer` says what each chapter offers, and the page's scripts are in
tools/site/play/js/listings. The headers here adapt the tests to a page.
"""
