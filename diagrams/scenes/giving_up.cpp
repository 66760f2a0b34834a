// A proposer waits for a loop that takes nothing, until its client hangs up.
#include "csp/context.hpp"
#include "csp/select.hpp"
#include "scene.hpp"

namespace {

void play(scenes::Recorder& recorder) {
  using csp::recv;
  using csp::send;
  const auto propc = csp::Channel<std::string>::make(0, "propc");
  const auto [context, cancel] = csp::withCancel(csp::background());
  recorder.channel(propc);
  recorder.channel(context.done());

  const scenes::Thread proposer("proposer", [&, context = context] {
    recorder.call("select(send(propc, x=1), recv(ctx.done()))");
    const auto error =
        csp::select(send(propc, "x=1", [] { return csp::Error(); }),
                    recv(context.done(), [&context] { return context.err(); }));
    recorder.returns(error ? error.message() : "nil");
  });
  const scenes::Thread client("client", [&, cancel = cancel] {
    recorder.call("cancel()");
    cancel();
    recorder.returns();
  });
  const scenes::Thread loop("loop", [&] {
    recorder.call("select(recv(propc), otherwise)");
    recorder.returns(
        csp::select(recv(propc, [](std::string value) { return value; }),
                    csp::otherwise([] { return std::string("nobody is there"); })));
  });
}

const scenes::Known scene({
    .name = "giving_up",
    .title = "The client cancels, and the blocked proposer returns",
    .lanes = {{"client", "client"}, {"proposer", "proposer"}, {"loop", "loop"}},
    .turns = "proposer proposer client client proposer proposer client loop loop",
    .play = &play,
});

}  // namespace
