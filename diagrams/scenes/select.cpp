// One thread waits on three channels. The first hand to come claims it, and no note
// remains.
#include "csp/select.hpp"

#include "scene.hpp"

namespace {

void play(scenes::Recorder& recorder) {
  using csp::recv;
  const auto propc = csp::Channel<std::string>::make(0, "propc");
  const auto recvc = csp::Channel<std::string>::make(0, "recvc");
  const auto stop = csp::Channel<std::string>::make(0, "stop");
  recorder.channel(propc);
  recorder.channel(recvc);
  recorder.channel(stop);
  const auto keep = [](std::string value) { return value; };

  const scenes::Thread loop("loop", [&] {
    recorder.call("select(recv(propc), recv(recvc), recv(stop))");
    const auto value =
        csp::select(recv(propc, keep), recv(recvc, keep), recv(stop, keep));
    RAFT_CHECK(recvc.waitingReceivers() + stop.waitingReceivers() == 0,
               "a select leaves no note behind");
    recorder.note("loop", "removes its waiters from recvc and stop");
    recorder.returns(value);
  });
  const scenes::Thread proposer("proposer", [&] {
    recorder.call("send(propc, x=1)");
    propc.send("x=1");
    recorder.returns();
  });
}

const scenes::Known scene({
    .name = "select",
    .title = "A select registers three waiters, and one is claimed",
    .lanes = {{"proposer", "proposer"}, {"loop", "loop"}},
    .turns = "loop loop proposer proposer loop loop loop proposer",
    .play = &play,
});

}  // namespace
