// Five wrong voters: your tests go here.
#include <gtest/gtest.h>

#include <vector>

#include "raft/votes_test.hpp"

namespace {

using namespace raft;
using raftpb::Message;
using raftpb::MessageType;
using test::Machine;
using test::machineOf;

// Sends the voter a pre-vote request for `term` from node 2, whose log ends with `last`.
// Returns the response, or an empty message if there is none.
Message ask(Machine& voter, Term term, EntryId last) {
  Message request = test::voteRequest(2, 1, term, last);
  request.type = MessageType::MsgPreVote;
  test::step(voter, request);
  const std::vector<Message> sent = voter.write();
  return sent.empty() ? Message() : sent.front();
}
