// The append thread and the apply thread of each node. Both are simulated: a directive
// makes one of them process its next work item.
//
// etcd: rafttest, process_append_thread and process_apply_thread. Tested by
// rafttest/env_threads_test.cpp.
#include <utility>

#include "base/text.hpp"
#include "raft/util.hpp"
#include "raftpb/describe.hpp"
#include "rafttest/interaction_env.hpp"

namespace rafttest {

using base::text;
using raftpb::Message;
using raftpb::MessageType;

// Routes each message of a Ready to a storage thread or to the network.
void InteractionEnv::handOut(EnvNode& own, raft::Ready rd) {
  std::vector<Message> toOthers;
  for (Message& m : rd.messages) {
    if (m.type == MessageType::MsgStorageAppend) {
      own.appendWork.push_back(std::move(m));
    } else if (m.type == MessageType::MsgStorageApply) {
      own.applyWork.push_back(std::move(m));
    } else {
      toOthers.push_back(std::move(m));
    }
  }
  queue(std::move(toOthers));
}

std::string InteractionEnv::processAppendThread(Directive& d) {
  return processThread(d, &EnvNode::appendWork, "append");
}

std::string InteractionEnv::processApplyThread(Directive& d) {
  return processThread(d, &EnvNode::applyWork, "apply");
}

std::string InteractionEnv::processThread(Directive& d, Work work,
                                          std::string_view name) {
  const std::vector<NodeId> ids = runningNodesIn(d);
  if (wrong(d)) return "";
  if (ids.size() == 1) {
    processOne(ids[0], work, name);
    return "";
  }
  for (const NodeId id : ids) {
    header(id, text("processing ", name, " thread"));
    output_.indented([&] { processOne(id, work, name); });
  }
  return "";
}

// Processes one work item and then sends the responses attached to it.
void InteractionEnv::processOne(NodeId id, Work work, std::string_view name) {
  EnvNode& own = node(id);
  if ((own.*work).empty()) {
    output_.print(text("no ", name, " work to perform"));
    return;
  }
  Message m = std::move((own.*work).front());
  (own.*work).pop_front();
  std::vector<Message> responses = std::exchange(m.responses, {});
  output_.print(text("Processing:\n", describeMessage(m), "\n"));
  if (m.type == MessageType::MsgStorageAppend) {
    write(own, {.term = m.term, .vote = m.vote, .commit = m.commit}, m.entries,
          m.snapshot);
  } else {
    apply(own, m.entries);
  }
  observer_->worked(id, m);
  output_.print("Responses:\n");
  for (const Message& response : responses) {
    output_.print(describeMessage(response) + "\n");
  }
  queue(std::move(responses));
  changed(id);
}

// Returns whether a message stays within one node: from its storage threads or itself.
bool InteractionEnv::isInside(const Message& m) {
  return m.from == m.to || raft::isLocalMsgTarget(m.from);
}

// Drops the pending local messages of a node that has crashed.
void InteractionEnv::forgetInside(NodeId id) {
  std::erase_if(underWay_, [id](const UnderWay& each) {
    return each.message.to == id && isInside(each.message);
  });
}

// For stabilize: runs all append work, then all apply work. Returns false if there is
// none.
bool InteractionEnv::processAll(const std::vector<NodeId>& ids) {
  bool any = false;
  const auto all = [&](Work work, std::string_view name) {
    for (const NodeId id : ids) {
      if ((node(id).*work).empty()) continue;
      any = true;
      header(id, text("processing ", name, " thread"));
      while (!(node(id).*work).empty()) {
        output_.indented([&] { processOne(id, work, name); });
      }
    }
  };
  all(&EnvNode::appendWork, "append");
  all(&EnvNode::applyWork, "apply");
  return any;
}

}  // namespace rafttest
