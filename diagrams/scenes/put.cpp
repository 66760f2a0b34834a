// The life of a Put in a node of one: a client, the loop, and the application that writes
// and applies.
#include "running_node.hpp"

namespace {

void play(scenes::Recorder& recorder) {
  scenes::RunningNode node(recorder);
  recorder.channel(node.doors().propc);
  recorder.channel(csp::Channel<base::Error>::make(1, "result"));
  recorder.channel(node.doors().done);
  recorder.channel(node.doors().readyc);
  recorder.channel(node.doors().advancec);
  recorder.hideSleep("loop");
  node.startAsLeader();

  scenes::Thread client("client", [&] {
    node.propose("color=blue");
    recorder.note("client", "appended in memory only");
  });
  scenes::Thread application("application", [&] {
    node.takeReady();
    recorder.note("application", "writes entry 2 to the disk");
    node.advance();
    recorder.note("loop", "the only voter has written it: committed");
    node.takeReady();
    recorder.note("application", "applies it: color is blue");
    node.advance();
  });
  client.join();
  application.join();
  recorder.close();
}

const scenes::Known scene({
    .name = "put",
    .title = "The life of a Put: color=blue goes in, is written, and is applied",
    .lanes = {{"client", "client"}, {"loop", "loop"}, {"application", "application"}},
    .turns = "client client client loop client client client application application "
             "application application application application application application "
             "application application application",
    .play = &play,
});

}  // namespace
