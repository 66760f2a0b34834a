// This file replaces new and delete in every program that it is linked into.
// Tested by explore/explore_test.cpp.
#include "explore/heap.hpp"

#include <array>
#include <cstddef>
#include <cstdlib>
#include <cstring>
#include <new>
#include <utility>

#include "explore/scheduler.hpp"

namespace explore {
namespace {

constexpr std::size_t kRegionBytes = std::size_t{8} << 20U;  // mapped on first use
constexpr std::size_t kArenaBytes = kRegionBytes * kMaxThreads;
constexpr std::size_t kAlignment = 16;
constexpr int kPoison = 0xDD;

char* arena = nullptr;
std::array<std::size_t, kMaxThreads> used = {};
int owner = kNoThread;

bool isInArena(const void* memory) {
  const char* const address = static_cast<const char*>(memory);
  return arena != nullptr && address >= arena && address < arena + kArenaBytes;
}

void* allocate(std::size_t size) {
  if (owner == kNoThread) return std::malloc(size == 0 ? 1 : size);
  std::size_t& taken = used[static_cast<std::size_t>(owner)];
  char* const address = arena + kRegionBytes * static_cast<std::size_t>(owner) + taken;
  taken += (size + kAlignment - 1) / kAlignment * kAlignment;
  return taken <= kRegionBytes ? address : nullptr;
}

}  // namespace

int allocateFor(int thread) {
  return std::exchange(owner, thread);
}

void forgetAllocations() {
  used.fill(0);
  if (arena != nullptr) return;
  arena = static_cast<char*>(std::malloc(kArenaBytes));
  if (arena == nullptr) std::abort();
}

}  // namespace explore

void* operator new(std::size_t size) {
  void* const memory = explore::allocate(size);
  if (memory == nullptr) std::abort();
  return memory;
}

void operator delete(void* memory) noexcept {
  if (!explore::isInArena(memory)) std::free(memory);
}

void operator delete(void* memory, std::size_t size) noexcept {
  if (explore::isInArena(memory)) {
    std::memset(memory, explore::kPoison, size);
  } else {
    std::free(memory);
  }
}
