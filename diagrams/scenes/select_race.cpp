// Two hands reach for one sleeper. The second finds a note that is claimed already, and
// waits.
#include "csp/select.hpp"
#include "scene.hpp"

namespace {

void play(scenes::Recorder& recorder) {
  using csp::recv;
  const auto propc = csp::Channel<std::string>::make(0, "propc");
  const auto recvc = csp::Channel<std::string>::make(0, "recvc");
  recorder.channel(propc);
  recorder.channel(recvc);
  const auto keep = [](std::string value) { return value; };

  const scenes::Thread loop("loop", [&] {
    for (int i = 0; i < 2; ++i) {
      recorder.call("select(recv(propc), recv(recvc))");
      recorder.returns(csp::select(recv(propc, keep), recv(recvc, keep)));
    }
  });
  const scenes::Thread proposer("proposer", [&] {
    recorder.call("send(propc, x=1)");
    propc.send("x=1");
    if (recvc.waitingSenders() == 1 && recvc.waitingReceivers() == 0)
      recorder.note("peer", "discards the loop's stale waiter in recvc");
    recorder.returns();
  });
  const scenes::Thread peer("peer", [&] {
    recorder.call("send(recvc, MsgApp)");
    recvc.send("MsgApp");
    recorder.returns();
  });
}

// The proposer claims the loop. Before the loop opens its eyes, a message comes to the
// other door, where the loop's note is worth nothing any more.
const scenes::Known scene({
    .name = "select_race",
    .title = "Two senders race for one blocked select",
    .lanes = {{"proposer", "proposer"}, {"loop", "loop"}, {"peer", "network peer"}},
    .turns =
        "loop loop proposer proposer peer peer proposer loop loop proposer loop loop "
        "peer peer loop",
    .play = &play,
});

}  // namespace
