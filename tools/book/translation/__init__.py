"""Editions in other languages: their catalogues below locale/, and what is wrong with them."""
