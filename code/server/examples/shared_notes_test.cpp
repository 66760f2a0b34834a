// Tests the application of the example program shared_notes.
#include <gtest/gtest.h>

// The program is a single file, so the test includes that file and renames its main().
#define main sharedNotesMain                      // NOLINT(readability-identifier-naming)
#include "server/examples/shared_notes_main.cpp"  // NOLINT(bugprone-suspicious-include)
#undef main

namespace {

// A member that catches up from its leader's snapshot may already have some of the notes.
TEST(SharedNotes, RestoreReplacesTheExistingNotes) {
  SharedNotes notes;
  std::string entry;
  rafthttp::putNumber(entry, 1);
  testing::internal::CaptureStdout();
  notes.apply({.data = entry + "bread"});
  EXPECT_EQ(notes.save(), "bread\n");
  for (const char* snapshot : {"bread\nmilk\n", "bread\nmilk\ntea\n"}) {
    notes.restore(snapshot);
    EXPECT_EQ(notes.save(), snapshot);
  }
  EXPECT_EQ(testing::internal::GetCapturedStdout(),
            "bread\nbread\nmilk\nbread\nmilk\ntea\n");
}

}  // namespace
