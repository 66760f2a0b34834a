// Batches reads into ReadIndex requests, and matches the responses to the batches. Tested
// by server/driver/reads_test.cpp.
#include "server/driver/reads.hpp"

#include <algorithm>
#include <utility>

#include "base/text.hpp"

namespace server {

std::optional<base::Bytes> Reads::ask() {
  if (!waiting_.empty() || next_.empty()) return std::nullopt;
  waiting_.swap(next_);
  asked_.clear();
  return askAgain();
}

std::optional<base::Bytes> Reads::askAgain() {
  if (asked_.size() == kMostQuestions) waiting_.clear();  // the clients have timed out
  if (waiting_.empty()) return ask();
  return asked_.emplace_back(base::text(names_.next()));
}

// All waiting reads began before the first attempt, so a response to any attempt is
// valid.
void Reads::confirm(const raft::ReadState& answer) {
  if (!std::ranges::contains(asked_, answer.requestCtx)) return;
  for (Reader& reader : std::exchange(waiting_, {})) {
    confirmed_.emplace(answer.index, std::move(reader));
  }
}

void Reads::apply(raft::Index applied) {
  const auto end = confirmed_.upper_bound(applied);
  for (auto each = confirmed_.begin(); each != end; ++each) each->second();
  confirmed_.erase(confirmed_.begin(), end);
}

}  // namespace server
