// Helpers for tests of membership changes, in which the test simulates the followers.
#pragma once

#include <initializer_list>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "raft/rawnode_test.hpp"
#include "raft/votes_test.hpp"

namespace raft::test {

inline std::string members(const Application& app) {
  return toString(app.node->members());
}

// Makes `followers` acknowledge the whole log of the leader, node 1.
inline void agree(Application& app, std::initializer_list<NodeId> followers) {
  app.settle();
  const Index last = app.storage->lastIndex();
  for (const NodeId id : followers) {
    std::ignore = app.node->step(acknowledges(id, last, app.node->term()));
  }
  app.settle();
}

// Returns node 1 as the leader of these voters and learners, with its empty entry
// applied.
inline Application leaderOf(std::vector<NodeId> voters, std::vector<NodeId> learners = {},
                            Config config = {}) {
  config.id = 1;
  Application app(std::move(config), diskOf(voters, std::move(learners)));
  std::ignore = app.node->campaign();
  app.settle();
  for (const NodeId voter : voters) {
    if (voter != 1) std::ignore = app.node->step(voteAnswer(voter, 1, 1, true));
  }
  for (const NodeId voter : voters) {
    if (voter != 1) agree(app, {voter});
  }
  agree(app, {});
  EXPECT_EQ(app.node->lead(), 1U);
  EXPECT_EQ(app.applied.size(), 1U);
  return app;
}

// Describes each entry from index `first` on as "change", "empty" or its data.
inline std::vector<std::string> kinds(const Application& app, Index first) {
  std::vector<std::string> found;
  for (const Entry& e :
       *app.storage->entries(first, app.storage->lastIndex() + 1, kNoLimit)) {
    const bool changes = e.type != raftpb::EntryType::EntryNormal;
    found.push_back(changes ? "change" : e.data.empty() ? "empty" : std::string(e.data));
  }
  return found;
}

}  // namespace raft::test
