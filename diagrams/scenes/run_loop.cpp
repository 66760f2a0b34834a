// Six turns of the loop. What it waits for tells which doors are open: readyc while there
// is a Ready to give, advancec while one is out, and never both.
#include "running_node.hpp"

namespace {

void play(scenes::Recorder& recorder) {
  scenes::RunningNode node(recorder);
  node.listAllDoors();
  node.startAsLeader();

  scenes::Thread clock("clock", [&] { node.tick(); });
  scenes::Thread proposer("proposer", [&] {
    node.propose("a");
    node.propose("b");
  });
  scenes::Thread application("application", [&] {
    node.takeReady();
    node.advance();
    node.takeReady();
  });
  clock.join();
  proposer.join();
  application.join();
  recorder.close();
}

const scenes::Known scene({
    .name = "run_loop",
    .title = "The event loop handles one event per iteration",
    .lanes = {{"clock", "clock"},
              {"proposer", "proposer"},
              {"loop", "loop"},
              {"application", "application"}},
    .turns = "loop clock clock loop loop proposer proposer proposer loop loop loop "
             "proposer proposer application application loop loop proposer proposer "
             "proposer loop loop loop proposer proposer application application loop "
             "loop application application loop loop",
    .play = &play,
});

}  // namespace
