// A buffer of one: the first send need not wait, the second must, and the order stays
// theirs.
#include "scene.hpp"

namespace {

void play(scenes::Recorder& recorder) {
  const auto tickc = csp::Channel<std::string>::make(1, "tickc");
  recorder.channel(tickc);
  const scenes::Thread sender("sender", [&] {
    for (const char* value : {"x=1", "x=2", "x=3"}) {
      recorder.call(std::string("send(") + value + ")");
      tickc.send(value);
      recorder.returns();
    }
  });
  const scenes::Thread receiver("receiver", [&] {
    for (int i = 0; i < 3; ++i) {
      recorder.call("recv()");
      recorder.returns(*tickc.recv());
    }
  });
}

const scenes::Known scene({
    .name = "buffer",
    .title = "A channel of capacity one: the second send waits for a receive",
    .lanes = {{"sender", "sender"}, {"receiver", "receiver"}},
    .turns =
        "sender sender sender sender sender receiver receiver receiver sender sender "
        "receiver receiver receiver receiver receiver receiver sender sender "
        "receiver receiver sender",
    .play = &play,
});

}  // namespace
