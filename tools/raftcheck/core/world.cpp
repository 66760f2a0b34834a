#include "raftcheck/core/world.hpp"

#include <algorithm>
#include <utility>

#include "base/random.hpp"
#include "base/text.hpp"

namespace raftcheck::core {
namespace {

using base::text;

// A later `wake` is not an election timeout, and jumping to it would use up the clock.
constexpr Millis kMaxClockJump = 60'000;
constexpr std::size_t kMaxRecordedEndingSteps = 20'000;

bool isCrashPoint(const Output& output) {
  return output.kind == Output::Kind::Sync || output.kind == Output::Kind::Message ||
         output.kind == Output::Kind::Reply;
}

bool isMessage(const Output& output) {
  return output.kind == Output::Kind::Message;
}

// These rules are fair only if the tester generates the ending again.
bool needsEnding(Rule rule) {
  return rule == Rule::Progress || rule == Rule::Answers || rule == Rule::StableLeader ||
         rule == Rule::LogsConverge || rule == Rule::BoundedStorage;
}

}  // namespace

World::World(Cluster& cluster, const Plan& plan, const Schedule& setup, Mode mode)
    : cluster_(cluster),
      plan_(plan),
      mode_(mode),
      reports_(plan),
      stepper_(setup.nodes,
               mode.isMeasuring ? std::nullopt : std::optional(plan.declared)) {
  schedule_ = {.options = plan.options,
               .seed = setup.seed,
               .nodes = setup.nodes,
               .hasCopies = setup.hasCopies && plan.tested.exactlyOnce};
  statistics_.runs = 1;
  for (int node = 0; node < size() && !failure_; ++node) {
    Event event = {.kind = Event::Kind::Restart, .id = node, .node = node};
    start(event, {});
  }
}

bool World::execute(Event event, const CrashChooser& chooseCrash) {
  if (failure_ || event.node < 0 || event.node >= size()) return false;
  const bool isRestart = event.kind == Event::Kind::Restart;
  if (isRestart ? !plan_.tested.persistence : !isUp(event.node)) return false;
  if (!plan_.tested.persistence) event.crashAfter = -1;
  advance(event.time);
  event.time = now_;
  effects_ = {.firstMessage = messageCount(), .endMessage = messageCount()};
  const CrashChooser none;
  const CrashChooser& chooser = plan_.tested.persistence ? chooseCrash : none;
  const bool happened = isRestart                            ? start(event, chooser)
                        : event.kind == Event::Kind::Deliver ? deliver(event, chooser)
                        : event.kind == Event::Kind::Request ? request(event, chooser)
                                                             : tick(event, chooser);
  if (!happened) return false;
  nextId_ = std::max(nextId_, event.id + 1);
  schedule_.events.push_back(std::move(event));
  return true;
}

bool World::start(Event& event, const CrashChooser& chooseCrash) {
  const int node = event.node;
  const bool wasUp = isUp(node);
  const Records lost = mode_.isRecorded ? member(node).unsynced : Records();
  if (wasUp) crash(node);
  cluster_.node(node).start(!mode_.isFresh && plan_.declared.reset &&
                            !plan_.options.ignoresReset);
  member(node).isUp = true;
  const auto life = static_cast<std::uint64_t>(event.origin) * kMaxNodes +
                    static_cast<std::uint64_t>(node);
  base::Random random(base::Random(schedule_.seed).next() + life);
  const std::string body =
      initBody(node, size(), 1 + random.below(0x7fffffff), records(node));
  step(event, {.from = "tester", .type = "init", .body = body}, chooseCrash);
  if (recorded_ != nullptr) {
    recorded_->isRestart = std::ssize(steps_) > size();
    recorded_->crashesBefore = wasUp;
    for (const auto& [key, value] : lost) recorded_->lost.push_back(key);
  }
  return true;
}

bool World::tick(Event& event, const CrashChooser& chooseCrash) {
  const auto isPossible = [&] {
    const std::optional<Millis> time = wake(event.node);
    return time &&
           (*time <= now_ || *time <= std::min(now_ + kMaxClockJump, kMaxEventTime));
  };
  if (!isPossible()) return false;
  const Millis limit = now_ + 6 * plan_.pace;
  advance(*wake(event.node));
  while (true) {
    step(event, {.from = "tester", .type = "tick", .body = R"({"type":"tick"})"},
         chooseCrash);
    if (event.kind == Event::Kind::Tick || effects_.messages() > 0) return true;
    if (failure_ || !isPossible() || now_ >= limit) return true;
    advance(std::max(*wake(event.node), now_ + 1));
  }
}

int World::findMessage(const Event& event) const {
  int similar = -1;
  for (int i = messageCount() - 1; i >= 0; --i) {
    const Message& candidate = message(i);
    if (candidate.to != event.node || candidate.from != event.sender) continue;
    if (candidate.wasDelivered && !schedule_.hasCopies) continue;
    if (candidate.type != event.type) continue;
    if (candidate.origin == event.origin && candidate.ordinal == event.ordinal) return i;
    if (similar < 0) similar = i;
  }
  return similar;
}

Event World::deliveryOf(int index) const {
  const Message& sent = message(index);
  return {.kind = Event::Kind::Deliver,
          .node = sent.to,
          .origin = sent.origin,
          .sender = sent.from,
          .ordinal = sent.ordinal,
          .type = sent.type};
}

bool World::deliver(Event& event, const CrashChooser& chooseCrash) {
  const int index = findMessage(event);
  if (index < 0) return false;
  Message& sent = messages_[static_cast<std::size_t>(index)];
  sent.wasDelivered = true;
  effects_.delivered = index;
  event.origin = sent.origin;
  event.ordinal = sent.ordinal;
  step(event,
       {.id = index,
        .from =
            sent.forwardedFor > 0 ? clientName(sent.forwardedFor) : nodeName(sent.from),
        .type = sent.type,
        .body = schedule_.hasCopies ? sent.body : std::exchange(sent.body, {})},
       chooseCrash);
  return true;
}

bool World::request(Event& event, const CrashChooser& chooseCrash) {
  if (clients_.named(event.origin) >= 0 && !schedule_.hasCopies) return false;
  if (plan_.options.until == Milestone::Elections) return false;
  effects_.call = clients_.send(event.origin, event.request, statistics_.steps);
  const Call& call = clients_.call(effects_.call);
  step(event,
       {.from = clientName(call.client),
        .type = std::string(typeOf(call.request)),
        .body = requestBody(call.request, call.msgId),
        .call = effects_.call},
       chooseCrash);
  return true;
}

void World::step(Event& event, RecordedMessage input, const CrashChooser& chooseCrash) {
  const int node = event.node;
  const std::string line = inputLine(input.from, node, now_, input.body);
  lastStepTime_ = now_;
  recorded_ = nullptr;
  if (mode_.isRecorded &&
      (!endingStep_ || steps_.size() < *endingStep_ + kMaxRecordedEndingSteps)) {
    input.to = nodeName(node);
    recorded_ = &steps_.emplace_back(
        RecordedStep{.event = static_cast<int>(schedule_.events.size()),
                     .node = node,
                     .time = now_,
                     .received = std::move(input),
                     .input = line});
  }
  if (mode_.accident != nullptr && mode_.accident->step == statistics_.steps) {
    failure_ = *mode_.accident;
    if (recorded_ != nullptr) recorded_->printed = failure_->printed;
  } else if (auto error = stepper_.run(cluster_.node(node), node, line,
                                       event.kind == Event::Kind::Restart, recorded_)) {
    failInStep(node, std::move(*error));
  }
  // Of the ticks of a timeout, only the last one may be interrupted.
  const bool mayCrash = !failure_ && (event.kind != Event::Kind::Timeout ||
                                      std::ranges::any_of(stepper_.outputs(), isMessage));
  if (mayCrash && chooseCrash) event.crashAfter = chooseCrash(stepper_.outputs());
  const bool crashes = mayCrash && event.crashAfter >= 0;
  int points = 0;
  for (Output& output : stepper_.outputs()) {
    const bool isOver = points == event.crashAfter || output.kind == Output::Kind::Done;
    if (failure_ || (crashes && isOver)) break;
    if (isCrashPoint(output)) ++points;
    if (recorded_ != nullptr) ++recorded_->countedLines;
    apply(event, output);
  }
  if (crashes && !failure_) {
    if (recorded_ != nullptr) {
      recorded_->crashes = true;
      for (const auto& [key, value] : member(node).unsynced)
        recorded_->lost.push_back(key);
    }
    crash(node);
  }
  ++statistics_.steps;
}

void World::apply(const Event& event, Output& output) {
  Member& self = member(event.node);
  switch (output.kind) {
    case Output::Kind::InitOk:
      return;
    case Output::Kind::Message:
      return send(event, output);
    case Output::Kind::Reply:
      return reply(event, output);
    case Output::Kind::Store:
      effects_.stored = true;
      self.unsynced[output.key] = std::move(output.json);
      return;
    case Output::Kind::Sync:
      for (auto& [key, value] : self.unsynced) {
        if (value == "null") {
          self.records.erase(key);
        } else {
          self.records[key] = std::move(value);
        }
      }
      return self.unsynced.clear();
    case Output::Kind::Done:
      break;
  }
  self.wake = output.wake;
  if (recorded_ != nullptr) {
    recorded_->wake = output.wake;
    recorded_->state = output.state;
  }
  if (!output.state || plan_.options.ignoresState) return reports_.interrupt(event.node);
  hasReports_ = true;
  std::optional<Failure> failure = reports_.add(event.node, *output.state);
  if (failure && !mode_.isMeasuring && plan_.reaches(Milestone::Elections)) {
    failInStep(event.node, std::move(*failure));
  }
}

void World::send(const Event& event, Output& output) {
  int ordinal = 0;
  for (int i = messageCount() - 1; i >= 0 && message(i).origin == event.id; --i) {
    if (message(i).to != output.to) continue;
    ordinal = message(i).ordinal + 1;
    break;
  }
  if (recorded_ != nullptr) {
    recorded_->sent.push_back({.id = messageCount(),
                               .from = nodeName(event.node),
                               .to = nodeName(output.to),
                               .type = output.type,
                               .body = output.json});
  }
  messages_.push_back({.origin = event.id,
                       .ordinal = ordinal,
                       .from = event.node,
                       .to = output.to,
                       .forwardedFor = output.forwardedFor,
                       .type = output.type,
                       .body = std::move(output.json)});
  effects_.endMessage = messageCount();
}

void World::reply(const Event& event, const Output& output) {
  const int call = clients_.find(output.to, output.inReplyTo);
  if (recorded_ != nullptr) {
    recorded_->sent.push_back({.from = nodeName(event.node),
                               .to = clientName(output.to),
                               .type = output.type,
                               .body = output.json,
                               .isLost = event.losesReplies,
                               .call = call});
  }
  if (call < 0) {
    return failInStep(
        event.node,
        {Rule::Protocol,
         text("n", event.node, " replied to request ", output.inReplyTo, " of c",
              output.to, ", which that client has not sent; copy ",
              "`dest` and `in_reply_to` from the request's `src` and `msg_id`")});
  }
  if (event.losesReplies) return;
  // If the network may copy a forwarded request, one error 11 does not cover all copies.
  const bool trustsRefusal =
      !schedule_.hasCopies ||
      (call == effects_.call && std::ranges::none_of(stepper_.outputs(), isMessage));
  const bool hadResult = clients_.call(call).result != Call::Result::None;
  std::optional<Failure> failure =
      clients_.receive(call, output, statistics_.steps, trustsRefusal);
  if (!hadResult && clients_.call(call).result != Call::Result::None) {
    effects_.gaveResult = true;
    ++statistics_.results;
  }
  if (failure && !mode_.isMeasuring && plan_.options.until != Milestone::Replication) {
    failInStep(event.node, std::move(*failure));
  }
}

void World::crash(int node) {
  Member& self = member(node);
  self.isUp = false;
  self.wake.reset();
  self.unsynced.clear();
  reports_.interrupt(node);
  ++statistics_.crashes;
}

std::size_t World::durableBytes(int node) const {
  std::size_t bytes = 0;
  for (const auto& [key, value] : records(node)) bytes += key.size() + value.size();
  return bytes;
}

void World::beginEnding(Ending ending, unsigned minority) {
  // A replay knows only the times of steps, and no node has seen a later time.
  now_ = lastStepTime_;
  schedule_.ending = ending;
  schedule_.minority = minority;
  eventsBeforeEnding_ = schedule_.events.size();
  endingStep_ = steps_.size();
}

void World::failInStep(int node, Failure failure) {
  failure.node = node;
  fail(std::move(failure));
}

void World::fail(Failure failure) {
  if (failure_) return;
  failure.step = statistics_.steps;
  failure_ = std::move(failure);
}

Outcome World::finish() {
  statistics_.requests = clients_.calls().size();
  const bool checksResults =
      !mode_.isMeasuring && plan_.options.until != Milestone::Replication;
  // A wrong result is easier to understand than the lack of progress that may follow it.
  if (checksResults && (!failure_ || needsEnding(failure_->rule))) {
    HistoryVerdict verdict = clients_.check();
    statistics_.undecided = verdict.isUndecided ? 1 : 0;
    if (verdict.failure) failure_ = std::move(verdict.failure);
  }
  if (!failure_) return {.statistics = statistics_};
  Schedule& kept = failure_->schedule;
  kept = schedule_;
  if (needsEnding(failure_->rule)) {
    kept.events.resize(eventsBeforeEnding_);
  } else {
    kept.ending = Ending::None;
    kept.minority = 0;
  }
  return {statistics_, failure_};
}

Recording World::recording() const {
  return {.plan = plan_,
          .schedule = failure_ ? failure_->schedule : schedule_,
          .steps = steps_,
          .endingStep = endingStep_,
          .omittedSteps = statistics_.steps - steps_.size(),
          .calls = clients_.calls(),
          .failure = failure_};
}

}  // namespace raftcheck::core
