// Whose data a directory holds: raftkv's, or raftetcd's.
//
// Their logs look alike, and their entries don't. raftkv would skip all of the other's,
// and then write an empty snapshot over them. So raftetcd says in a file that the
// directory is its own, and in which format:
//
//   program      raftetcd 1
//
// Tested by kv/program_test.cpp.
#pragma once

#include "fs/directory.hpp"
#include "kv/flags.hpp"

namespace kv {

/// Ends the program if the directory is another one's, or of a later format.
void mustBeOfThisProgram(const Flags& flags, fs::Directory& directory);

}  // namespace kv
