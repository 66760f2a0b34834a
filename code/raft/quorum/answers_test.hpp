// Helpers with which tests specify the voters' acknowledgements and votes.
#pragma once

#include <map>
#include <optional>
#include <utility>

#include "raft/util.hpp"

namespace raft::quorum::test {

using Acks = std::map<NodeId, Index>;
using Votes = std::map<NodeId, bool>;

/// Returns the lookup function that a quorum calls. For example, in(Acks{{1, 5}, {2, 3}})
/// returns nullopt for every voter except 1 and 2.
template <class Answer>
auto in(std::map<NodeId, Answer> answers) {
  return [answers = std::move(answers)](NodeId id) -> std::optional<Answer> {
    const auto it = answers.find(id);
    return it == answers.end() ? std::nullopt : std::optional(it->second);
  };
}

}  // namespace raft::quorum::test
