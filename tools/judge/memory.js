// The memory that one test of a reader's code may use: in a page, in a terminal, and in the grader
// of a class. tools/book/common/memory.py reads the number from this file.

export const MAX_TEST_MEGABYTES = 1000;
