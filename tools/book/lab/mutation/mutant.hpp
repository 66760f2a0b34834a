// The run-time switch of `./book mutants`, which copies this file to code/base/ in its
// own tree. Tested by tools/book/tests/lab/mutation/test_mutation_schemata.py.
#pragma once

/// Returns whether mutant `number` is active in this process, and records that it was
/// reached. Any thread may call it, also during static initialization.
bool isMutantActive(unsigned long long number);
