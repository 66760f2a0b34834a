// A proposer gives up when its proposal is already in the loop's hands. The loop answers
// into the buffer, and is there for the next one.
#include "csp/context.hpp"
#include "doors.hpp"

namespace {

void play(scenes::Recorder& recorder) {
  const node::Doors doors;
  node::Node node(doors);
  const auto [ctx, cancel] = csp::withCancel(csp::background());
  scenes::describeTheNode(recorder);
  scenes::listTheFrontDoor(recorder, doors);
  recorder.channel(ctx.done());

  const scenes::Thread proposer("proposer", [&, ctx = ctx] {
    recorder.call("propose(ctx, color=blue)");
    recorder.returns(scenes::describe(node.propose(ctx, "color=blue")));
    recorder.call("propose(ctx, color=red)");
    recorder.returns(scenes::describe(node.propose(csp::background(), "color=red")));
  });
  const scenes::Thread loop("loop", [&] {
    recorder.call("recv(propc)");
    const node::Proposal taken = *doors.propc.recv();
    recorder.note("loop", "Raft appends the entry");
    taken.result.send({});
    recorder.call("recv(propc)");
    doors.propc.recv()->result.send({});
  });
  const scenes::Thread client("client", [&, cancel = cancel] {
    recorder.call("cancel()");
    cancel();
    recorder.returns();
  });
}

const scenes::Known scene({
    .name = "walk_away",
    .title = "The proposer gives up before its verdict arrives",
    .lanes = {{"client", "client"}, {"proposer", "proposer"}, {"loop", "loop"}},
    .turns = "proposer proposer loop loop proposer proposer client client proposer "
             "proposer client loop loop proposer proposer loop loop proposer loop "
             "proposer proposer",
    .play = &play,
});

}  // namespace
