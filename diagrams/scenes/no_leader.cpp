// A proposal comes before there is a leader. The loop waits at every door but that one.
#include "running_node.hpp"

namespace {

void play(scenes::Recorder& recorder) {
  scenes::RunningNode node(recorder);
  node.listAllDoors();
  node.start([&](raft::Level, const std::string& line) {
    // The lines that say who leads; the core says more.
    for (const char* told : {"became candidate", "became leader", "raft.node: "}) {
      if (line.find(told) != std::string::npos) recorder.note("loop", line);
    }
  });

  scenes::Thread proposer("proposer", [&] { node.propose("color=blue"); });
  scenes::Thread application("application", [&] {
    node.campaign();
    node.takeReady();
    recorder.note("application", "writes term 1 and the vote");
    node.advance();
  });
  application.join();
  proposer.join();
  recorder.close();
}

const scenes::Known scene({
    .name = "no_leader",
    .title = "Without a leader, the event loop does not receive from propc",
    .lanes = {{"proposer", "proposer"}, {"loop", "loop"}, {"application", "application"}},
    .turns = "loop proposer proposer application application loop loop loop application "
             "application loop loop application application application loop loop loop "
             "loop proposer loop loop proposer proposer",
    .play = &play,
});

}  // namespace
