// The CRC-32C instruction that x86 processors have had since SSE 4.2.
//
// The program asks the processor at run time, so it needs no compiler flag and still runs
// on older processors. On other architectures, crc32c uses only its lookup tables.
//
// Tested by base/crc32c_test.cpp.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string_view>

/// Expands to `x86` on that architecture, and otherwise to `other`. It selects by token
/// pasting because the book reserves conditionals for its stages.
#define RAFT_IF_X86(x86, other) \
  RAFT_SELECT(__has_builtin(__builtin_ia32_pause), x86, other)
/// Expands `condition` to 0 or 1 before it is pasted.
#define RAFT_SELECT(condition, yes, no) RAFT_SELECT_PASTE(condition, yes, no)
/// Selects one of the next two macros.
#define RAFT_SELECT_PASTE(condition, yes, no) RAFT_SELECT_##condition(yes, no)
/// Keeps the second argument.
#define RAFT_SELECT_0(yes, no) no
/// Keeps the first argument.
#define RAFT_SELECT_1(yes, no) yes

namespace base {

/// Asks the processor whether it has SSE 4.2. `__builtin_cpu_supports` would do the same,
/// but the linker gold cannot resolve it after link-time optimisation.
inline bool hasCrc32cInstruction() {
  std::array<std::uint32_t, 4> r = {1, 0, 0, 0};  // EAX to EDX; leaf 1 lists the features
  RAFT_IF_X86(__asm__("cpuid" : "+a"(r[0]), "=b"(r[1]), "+c"(r[2]), "=d"(r[3])), {});
  return (r[2] & 1U << 20U) != 0;
}

/// Extends the inverted checksum `crc` with the whole words at the start of `bytes`, and
/// removes those words. Without the instruction, it returns `crc` and removes nothing.
inline std::uint32_t crc32cByInstruction(std::uint32_t crc, std::string_view& bytes) {
  static const bool hasInstruction = hasCrc32cInstruction();
  std::size_t sum = crc;
  std::size_t word = 0;
  for (; hasInstruction && bytes.size() >= sizeof(word);
       bytes.remove_prefix(sizeof(word))) {
    std::memcpy(&word, bytes.data(), sizeof(word));
    RAFT_IF_X86(__asm__("crc32 %1, %0" : "+r"(sum) : "r"(word)), break);
  }
  return static_cast<std::uint32_t>(sum);
}

}  // namespace base
