// A send finds nobody and parks. The receiver that comes takes the value out of its
// hands.
#include "scene.hpp"

namespace {

void play(scenes::Recorder& recorder) {
  const auto propc = csp::Channel<std::string>::make(0, "propc");
  recorder.channel(propc);
  const scenes::Thread sender("sender", [&] {
    recorder.call("send(x=1)");
    propc.send("x=1");
    recorder.returns();
  });
  const scenes::Thread receiver("receiver", [&] {
    recorder.call("recv()");
    recorder.returns(*propc.recv());
  });
}

const scenes::Known scene({
    .name = "rendezvous",
    .title = "An unbuffered channel: the sender arrives first",
    .lanes = {{"sender", "sender"}, {"receiver", "receiver"}},
    .turns = "sender sender receiver receiver sender sender receiver",
    .play = &play,
});

}  // namespace
