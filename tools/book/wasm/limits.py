"""The size limits of the site's downloads, in compressed bytes."""

NODE = 100_000  # the module that plays scenes
THREADS = 300_000  # the program for all thread scenes
PROMPT = 1_500_000  # the whole server, behind the etcdctl prompt
COMPILER = 26_000_000  # the in-page compiler, downloaded once for all C++ exercises
EXERCISE = 500_000  # each exercise's pack
CHAPTER = 600_000  # the pack with which a chapter's listings are edited and run
