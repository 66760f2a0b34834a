"""The ./book command: sets up what is missing and calls the tools that do the work.

A folder for each thing that it does. A module may import from its own folder and from those before
it in this list, never from one behind it; the lint sees to it.
"""

LAYERS = {
    "common": "places, other programs, words on the terminal, tables",
    "setup": "which packages each command needs, and how they come here",
    "cpp": "the clean trees of the stages, configured and compiled",
    "raftcheck": "builds and starts raftcheck, the tester for a Raft of the reader's design",
    "scenes": "scene programs and scenario files: built, run, told, drawn",
    "cluster": "members on this machine: started, watched on a page, and stopped",
    "exercises": "exercises: start, check, hint, reset, solution, grade, and their acceptance",
    "quiz": "the questions of the pages, for quizzes elsewhere",
    "own": "a tree of the reader's own: holes to fill, stage by stage",
    "shell": "a Bash whose commands reach only a temporary cluster",
    "lab": "tests of the node and the servers: simulation, fault injection, comparison with etcd",
    "etcd_source": "etcd's source at the pinned commits, to verify what pages say about it",
    "teaching": "how long chapters take in class, and questions for an exam",
    "grading": "everybody's submissions: judged in sandboxes, marked as a course wants it",
    "project": "trees of students' own, marked by the book's tests and by random faults",
    "work": "the reader's work as one file: to a page and back, or to a teacher",
    "listings": "which listings, bugs and commands of a chapter run in the page",
    "wasm": "the node and a C++ compiler in WebAssembly, for the pages",
    "translation": "editions in other languages: their catalogues, and what is wrong in them",
    "site": "from the sources to the pages in build/site",
    "serving": "the pages on a local address, reloading when a file is saved",
    "paper": "the built pages as PDF and EPUB, a volume for each part and language",
    "packing": "a .deb and a tarball, and the ways to the code without a checkout, tried",
    "checks": "what `./book test` runs, and how many at once",
    "benchmarks": "our loops beside Go's and C's, and what pages cost a reader",
    "cli": "the commands and their options",
}
