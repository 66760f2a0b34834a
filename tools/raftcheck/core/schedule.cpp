// The saved form of a schedule. An event omits the fields that have their default values.
#include "raftcheck/core/schedule.hpp"

#include <array>
#include <bit>
#include <charconv>
#include <span>

#include "base/text.hpp"
#include "raftcheck/core/json.hpp"
#include "raftcheck/core/node.hpp"

namespace raftcheck {
namespace {

using base::text;
using core::Json;

constexpr int kScheduleFormat = 1;
constexpr std::int64_t kMaxSavedNumber = 1'000'000'000;
constexpr std::int64_t kMaxSavedValue = 0x7fffffff;
constexpr std::array<std::string_view, 5> kEventNames = {"tick", "timeout", "deliver",
                                                         "request", "restart"};
constexpr std::array<std::string_view, 3> kRequestNames = {"read", "write", "cas"};
constexpr std::array<std::string_view, 3> kEndingNames = {"none", "calm", "long-log"};

std::string saveEvent(const Event& event) {
  std::string out =
      text(R"({"kind":")", kEventNames[static_cast<std::size_t>(event.kind)],
           R"(","node":)", event.node);
  const auto add = [&](std::string_view name, std::int64_t value,
                       std::int64_t usual = 0) {
    if (value != usual) out += text(",\"", name, "\":", value);
  };
  add("id", event.id);
  add("time", event.time);
  add("origin", event.origin);
  add("sender", event.sender);
  add("ordinal", event.ordinal);
  // The type is still escaped, as it was in the node's output.
  if (!event.type.empty()) out += text(R"(,"type":")", event.type, "\"");
  if (event.kind == Event::Kind::Request) {
    out += text(R"(,"request":")",
                kRequestNames[static_cast<std::size_t>(event.request.type)], "\"");
  }
  add("key", event.request.key);
  add("from", event.request.from);
  add("value", event.request.value);
  add("crash_after", event.crashAfter, -1);
  if (event.losesReplies) out += R"(,"loses_replies":true)";
  return out + "}";
}

// Reads the fields of one object, and keeps the first error.
class FieldReader {
 public:
  FieldReader(Json object, std::string& error) : object_(object), error_(error) {}

  int number(std::string_view name, std::int64_t max, int usual = 0) {
    if (object_[name].isAbsent()) return usual;
    const std::int64_t value = object_[name].integer().value_or(-1);
    if (value >= 0 && value <= max) return static_cast<int>(value);
    reject(name);
    return usual;
  }

  template <class Enum>
  Enum choice(std::string_view name, std::span<const std::string_view> names) {
    for (std::size_t i = 0; i < names.size(); ++i) {
      if (object_[name].string() == names[i]) return static_cast<Enum>(i);
    }
    reject(name);
    return {};
  }

  bool flag(std::string_view name) const { return object_[name].text() == "true"; }

  void reject(std::string_view name) {
    if (!error_.empty()) return;
    error_ = text("the schedule has an invalid `", name,
                  "`: ", core::excerpt(object_[name].text(), 40));
  }

 private:
  Json object_;
  std::string& error_;
};

Event loadEvent(const Json& json, int nodes, std::string& error) {
  FieldReader fields(json, error);
  Event event;
  event.kind = fields.choice<Event::Kind>("kind", kEventNames);
  event.node = fields.number("node", nodes - 1);
  event.id = fields.number("id", kMaxSavedNumber);
  event.time = fields.number("time", kMaxSavedNumber);
  event.origin = fields.number("origin", kMaxSavedNumber);
  event.sender = fields.number("sender", nodes - 1);
  event.ordinal = fields.number("ordinal", kMaxSavedNumber);
  event.type = json["type"].string().value_or("");
  if (event.kind == Event::Kind::Request) {
    event.request.type = fields.choice<Request::Type>("request", kRequestNames);
  }
  event.request.key = fields.number("key", kMaxSavedValue);
  event.request.from = fields.number("from", kMaxSavedValue);
  event.request.value = fields.number("value", kMaxSavedValue);
  event.crashAfter = fields.number("crash_after", kMaxSavedNumber, -1);
  event.losesReplies = fields.flag("loses_replies");
  return event;
}

}  // namespace

std::string saveSchedule(const Schedule& schedule) {
  const Options& options = schedule.options;
  std::string out = text(R"({"raftcheck_schedule":)", kScheduleFormat);
  if (options.until) out += text(R"(,"until":")", nameOf(*options.until), "\"");
  if (options.nodes != 0) out += text(R"(,"chosen_nodes":)", options.nodes);
  if (options.assumesFeatures) out += R"(,"assumes_features":true)";
  out += text(R"(,"seed":)", schedule.seed, R"(,"nodes":)", schedule.nodes);
  if (schedule.hasCopies) out += R"(,"copies":true)";
  out += text(R"(,"ending":")", kEndingNames[static_cast<std::size_t>(schedule.ending)],
              R"(","minority":)", schedule.minority, R"(,"events":[)");
  for (const Event& event : schedule.events) {
    out += text(out.back() == '[' ? "\n" : ",\n", saveEvent(event));
  }
  return out + "\n]}\n";
}

std::optional<Schedule> loadSchedule(std::string_view saved, std::string& error) {
  core::JsonDocument document;
  error = document.parse(saved);
  if (!error.empty() || document.root()["raftcheck_schedule"].isAbsent()) {
    error = text("this is not a schedule that raftcheck saved", error.empty() ? "" : ": ",
                 error);
    return std::nullopt;
  }
  const Json root = document.root();
  if (root["raftcheck_schedule"].integer() != kScheduleFormat) {
    error = "the schedule has an unknown format; use the raftcheck that saved it";
    return std::nullopt;
  }
  FieldReader fields(root, error);
  Schedule schedule;
  if (!root["until"].isAbsent()) {
    schedule.options.until = fields.choice<Milestone>("until", kMilestoneNames);
  }
  schedule.options.nodes = fields.number("chosen_nodes", kMaxNodes);
  schedule.options.assumesFeatures = fields.flag("assumes_features");
  const std::string_view seed = root["seed"].text();
  const auto [end, problem] =
      std::from_chars(seed.data(), seed.data() + seed.size(), schedule.seed);
  if (problem != std::errc() || end != seed.data() + seed.size()) fields.reject("seed");
  schedule.nodes = fields.number("nodes", kMaxNodes);
  if (schedule.nodes % 2 == 0) fields.reject("nodes");
  schedule.hasCopies = fields.flag("copies");
  schedule.ending = fields.choice<Ending>("ending", kEndingNames);
  schedule.minority =
      static_cast<unsigned>(fields.number("minority", (1 << schedule.nodes) - 1));
  if (std::popcount(schedule.minority) > schedule.nodes / 2) fields.reject("minority");
  if (root["events"].kind() != Json::Kind::Array) fields.reject("events");
  for (const Json& event : root["events"].elements()) {
    schedule.events.push_back(loadEvent(event, schedule.nodes, error));
  }
  if (!error.empty()) return std::nullopt;
  return schedule;
}

}  // namespace raftcheck
