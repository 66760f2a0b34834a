// Kill the wrong doors: one test for each guarantee of stepWithWaitOption.
#include <gtest/gtest.h>

#include "csp/select.hpp"
#include "explore/test.hpp"
#include "node/doors_test.hpp"

namespace {

using base::Errc;
using base::Error;
using node::Proposal;
using raftpb::Message;
using raftpb::MessageType;

// Your test plays both the callers and the event loop. node/doors_test.hpp provides the
// channels (`doors`), the `node` and a context that never ends (`forever`). `propose`,
// `step` and `call` each run on a new thread, and `returned` says whether such a call has
// returned.
using Door = node::test::AtTheDoors;
