// Four wrong disks: your tests go here.
#include <gtest/gtest.h>

#include <set>
#include <string>

#include "fs/memory_disk.hpp"

namespace {

// Returns every content that the file could have after a power cut at this moment.
std::set<std::string> leftOf(const fs::MemoryDisk& disk, const std::string& name) {
  std::set<std::string> found;
  disk.powerCuts([&](fs::MemoryDisk& after) {
    const auto file = after.open(name);
    found.insert(file ? *(*file)->read(0, 10'000) : "no file");
  });
  return found;
}
