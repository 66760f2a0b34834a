// What the probes of path.toml call. tools/book/cpp/probes.py adds the probes to the
// page's copy of the server.
//
// A probe must not sleep, take a lock or draw a random number, because the members must
// run exactly as they do without it.
#pragma once

#include "raftpb/message.hpp"

namespace grpc {
class Call;
}

namespace page {

inline bool isRecording = false;  ///< While it is false, no probe evaluates anything.

inline std::map<const grpc::Call*, int> callIds;  ///< The numbers that JavaScript gave.

/// One step of the calling fiber. The destructor sends it to js/path/recorder.js.
///
/// A 64-bit ID arrives as a double, whose 53 bits still tell IDs apart.
class Step {
 public:
  explicit Step(const char* name);
  ~Step();

  Step& add(const char* key, std::uint64_t number);
  Step& add(const char* key, const std::vector<std::uint64_t>& numbers);
  Step& add(const char* key, const std::string& text);
  Step& add(const char* key, std::error_code error);  ///< Its message, or "".
  Step& add(const char* key, const grpc::Call& call);
  Step& add(const char* key, std::span<const raftpb::Entry> entries);
  Step& add(const char* key, const raftpb::Message& message);

 private:
  nlohmann::json values_;
};

/// Returns `number(item)` for each item, without the zeros.
std::vector<std::uint64_t> each(const auto& items, const auto& number) {
  std::vector<std::uint64_t> numbers;
  for (const auto& item : items) {
    if (const std::uint64_t found = number(item)) numbers.push_back(found);
  }
  return numbers;
}

int idOf(const grpc::Call& call);  ///< Returns 0 for a call that a server has made.

/// Returns false for the timer's heartbeats, so that an idle cluster records nothing.
bool isOfInterest(const raftpb::Message& message);

/// Returns the entry's request in the words of etcdctl. See look.cpp.
std::string wordsOf(const raftpb::Entry& entry);

}  // namespace page
