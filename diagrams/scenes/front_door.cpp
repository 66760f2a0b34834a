// One proposal that waits, across the proposer's thread and the loop's. The scene plays
// the loop; the function in the other lane is the real one.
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
  });
  const scenes::Thread loop("loop", [&] {
    recorder.call("recv(propc)");
    const node::Proposal taken = *doors.propc.recv();
    recorder.note("loop", "Raft appends the entry");
    taken.result.send({});
    recorder.note("loop", "waits for the next message");
  });
}

const scenes::Known scene({
    .name = "front_door",
    .title = "One proposal and its verdict",
    .lanes = {{"proposer", "proposer"}, {"loop", "loop"}},
    .turns = "proposer proposer loop loop proposer loop loop proposer proposer loop",
    .play = &play,
});

}  // namespace
