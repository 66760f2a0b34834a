// A request for a lease's TTL and a demotion, in a schedule that hides the bug. In the
// page, the reader chooses other schedules.
#include <string>

#include "explore/lease_steps.hpp"
#include "scene.hpp"

namespace {

void requestAndDemote(scenes::Recorder& recorder) {
  static scenes::Recorder* current = nullptr;
  current = &recorder;
  explore::onAccess = [](const explore::Access& access) {
    current->note(csp::threadName(), access.text());
  };
  explore::ReportedModel model;
  const scenes::Thread handler("handler", [&] {
    recorder.call("naiveTimeToLive()");
    const auto ttl = model.naiveTimeToLive();
    recorder.returns(ttl ? "TTL " + std::to_string(*ttl) : "not the leader");
  });
  const scenes::Thread ready("ready", [&] {
    recorder.call("demote()");
    model.demote();
    recorder.returns();
  });
}

const scenes::Known scene({
    .name = "demoted_leader",
    .title = "One thread reads a lease's TTL while another demotes the leader",
    .lanes = {{"handler", "handler"}, {"ready", "Ready loop"}},
    .turns = "handler ready handler handler handler ready ready ready",
    .play = &requestAndDemote,
});

}  // namespace
