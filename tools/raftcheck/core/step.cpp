#include "raftcheck/core/step.hpp"

#include <utility>

#include "base/text.hpp"

namespace raftcheck::core {

using base::text;

std::optional<Failure> Stepper::run(Node& process, int node, const std::string& input,
                                    bool isInit, RecordedStep* recorded) {
  outputs_.clear();
  process.write(input);
  Failure failure;
  std::string error = readOutputs(process, node, recorded, failure);
  if (error.empty()) error = checkInitOk(isInit);
  Leftovers leftovers = process.finishStep(recorded != nullptr || !error.empty());
  if (error.empty() && !leftovers.unread.empty()) {
    error = text("wrote \"", excerpt(leftovers.unread),
                 "\" after `done`, which must be the last line of a step");
  }
  if (recorded != nullptr) recorded->printed = leftovers.printed;
  if (error.empty()) return std::nullopt;
  // The rest of this step's output must not be read as part of the next run.
  process.start(/*mayReset=*/false);
  failure.message = text(nodeName(node), " ", error);
  failure.printed = std::move(leftovers.printed);
  return failure;
}

std::string Stepper::readOutputs(Node& process, int node, RecordedStep* recorded,
                                 Failure& failure) {
  std::size_t bytes = 0;
  while (outputs_.empty() || outputs_.back().kind != Output::Kind::Done) {
    if (outputs_.size() == kMaxStepLines || bytes > kMaxStepBytes) {
      failure.isAccident = true;
      return text("wrote more than ", kMaxStepLines, " lines or ", kMaxStepBytes >> 20U,
                  " MiB in one step without `done`; look for an endless loop");
    }
    const Reading reading = process.read();
    if (!reading.accident.empty()) {
      failure.isAccident = !reading.isRepeatable;
      failure.rule =
          reading.rule.value_or(reading.isRepeatable ? Rule::Crash : Rule::Protocol);
      return excerpt(reading.accident, 400);
    }
    bytes += reading.line.size();
    if (recorded != nullptr) recorded->output.push_back(reading.line);
    std::string error =
        parseOutput(document_, reading.line, node, nodes_, outputs_.emplace_back());
    if (!error.empty()) return error;
  }
  return {};
}

std::string Stepper::checkInitOk(bool isInit) {
  bool hasInitOk = false;
  for (const Output& output : outputs_) {
    if (output.kind != Output::Kind::InitOk) continue;
    if (!isInit) return "sent `init_ok` in a step whose input was not `init`";
    hasInitOk = true;
    if (!declared_) declared_ = output.features;
    if (declared_ != output.features) {
      return "changed its `features`, which must be the same at every start of every "
             "node";
    }
  }
  if (isInit && !hasInitOk) return "must send `init_ok` before the `done` of `init`";
  return {};
}

}  // namespace raftcheck::core
