// The propose-conf-change directive, whose input lists changes such as "v4 l5 r1". Tested
// by rafttest/env_members_test.cpp.
#include <optional>

#include "base/text.hpp"
#include "raftpb/describe.hpp"
#include "rafttest/conf_change_ops.hpp"
#include "rafttest/interaction_env.hpp"
#if STAGE >= JOINT
#else
#include "rafttest/later.hpp"
#endif

namespace rafttest {

using base::text;
using raftpb::ConfChangeTransition;

namespace {

// Returns nullopt for an unknown name.
std::optional<ConfChangeTransition> transitionNamed(std::string_view word) {
  if (word == "auto") return ConfChangeTransition::ConfChangeTransitionAuto;
  if (word == "implicit") return ConfChangeTransition::ConfChangeTransitionJointImplicit;
  if (word == "explicit") return ConfChangeTransition::ConfChangeTransitionJointExplicit;
  return std::nullopt;
}

// The options of a propose-conf-change directive.
struct Manner {
  bool asV1 = false;
  ConfChangeTransition transition = ConfChangeTransition::ConfChangeTransitionAuto;
};

// Parses one argument into `manner`. Returns an error for the transcript, or "".
std::string readInto(Manner& manner, std::string_view key, std::string_view value) {
  if (key == "v1") {
    const std::optional<bool> asV1 = parseBool(value);
    manner.asV1 = asV1.value_or(false);
    return asV1 ? ""
                : text("strconv.ParseBool: parsing ", raftpb::quote(value),
                       ": invalid syntax");
  }
  if (key != "transition") return text("unknown command ", key);
  const std::optional<ConfChangeTransition> transition = transitionNamed(value);
  manner.transition = transition.value_or(manner.transition);
  return transition ? "" : text("unknown transition ", value);
}

}  // namespace

std::string InteractionEnv::proposeConfChange(Directive& d) {
  const NodeId id = runningNodeIn(d, 0);
  if (wrong(d)) return "";
  Manner manner;
  for (const Arg& arg : d.args) {
    for (const std::string& value : arg.values) {
      const std::string mistake = readInto(manner, arg.key, value);
      if (!mistake.empty()) return mistake;
    }
  }
  const ParsedChanges parsed = parseConfChanges(d.input);
  if (!parsed.mistake.empty()) return parsed.mistake;
  const bool isOne = parsed.changes.size() == 1 &&
                     manner.transition == ConfChangeTransition::ConfChangeTransitionAuto;
  if (manner.asV1 && !isOne) {
    return "v1 conf change can only have one operation and no transition";
  }
#if STAGE >= JOINT
#else
  if (!isOne) return d.complain(comesLater("changing several members", "transition"));
#endif
  raft::RawNode& raw = *node(id).raw;
  const base::Error error =
      manner.asV1
          ? raw.proposeConfChange(raftpb::ConfChange{.type = parsed.changes[0].type,
                                                     .nodeId = parsed.changes[0].nodeId})
          : raw.proposeConfChange(raftpb::ConfChangeV2{.transition = manner.transition,
                                                       .changes = parsed.changes});
  changed(id);
  return error ? error.message() : "";
}

}  // namespace rafttest
