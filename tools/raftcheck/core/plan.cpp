#include "raftcheck/core/plan.hpp"

#include "base/text.hpp"

namespace raftcheck {

std::optional<Milestone> milestoneNamed(std::string_view name) {
  for (std::size_t i = 0; i < kMilestoneNames.size(); ++i) {
    if (kMilestoneNames[i] == name) return static_cast<Milestone>(i);
  }
  return std::nullopt;
}

std::string_view nameOf(Milestone milestone) {
  return kMilestoneNames[static_cast<std::size_t>(milestone)];
}

std::vector<std::string> untested(const Plan& plan) {
  std::vector<std::string> sentences;
  const auto add = [&](std::string_view what, Milestone milestone) {
    sentences.push_back(
        plan.reaches(milestone)
            ? base::text(what, " were not tested, because the node does not declare `",
                         nameOf(milestone), "`.")
            : base::text(what, " were not tested; they belong to the milestone `",
                         nameOf(milestone), "`."));
  };
  if (!plan.reaches(Milestone::Elections)) {
    add("Clusters", Milestone::Elections);
  } else if (!plan.reaches(Milestone::Replication)) {
    add("Logs", Milestone::Replication);
  } else if (!plan.reaches(Milestone::Commit)) {
    add("Replies and commit indexes", Milestone::Commit);
  } else {
    if (!plan.tested.persistence) add("Crashes", Milestone::Persistence);
    if (!plan.tested.exactlyOnce) add("Repeated requests", Milestone::ExactlyOnce);
    if (!plan.tested.snapshots) add("Long logs", Milestone::Snapshots);
    if (!plan.hasReports) {
      sentences.emplace_back(
          "Terms and logs were not checked, because the node does not report its "
          "`state`.");
    }
    sentences.emplace_back("Membership changes are never tested.");
  }
  return sentences;
}

}  // namespace raftcheck
