"""The local web server of `./book read`, with live reload."""
