// Tested by explore/explore_test.cpp.
#include "explore/recorder.hpp"

#include <algorithm>

namespace explore {
namespace {

std::string asJson(std::string_view text) {
  std::string out = "\"";
  for (const char c : text) {
    if (c == '"' || c == '\\') out += '\\';
    out += c == '\n' ? ' ' : c;
  }
  return out + '"';
}

}  // namespace

Recorder::Recorder(std::string title, std::vector<Lane> lanes)
    : title_(std::move(title)), acceptsAnyLane_(lanes.empty()), lanes_(std::move(lanes)) {
  describe<std::string>([](const std::string& text) { return text; });
  describe<int>([](int number) { return std::to_string(number); });
  csp::observe(this);
}

Recorder::~Recorder() {
  csp::observe(nullptr);
}

void Recorder::call(const std::string& text) {
  add({"call", csp::threadName(), "", {}, text});
}

void Recorder::returns(const std::string& text) {
  add({"return", csp::threadName(), "", {}, text});
}

void Recorder::note(const std::string& lane, const std::string& text) {
  if (lane.empty() || listensTo(lane)) add({"note", lane, "", {}, text});
}

void Recorder::on(const csp::Event& event) {
  if (!listensTo(event.lane)) return;
  if (event.kind == csp::Event::Kind::HandedOff) listensTo(event.peer);
  add(lineOf(event, textOf(event)));
}

Recorder::Line Recorder::lineOf(const csp::Event& event, const std::string& text) {
  const std::string lane = event.lane;
  const std::string peer = event.peer;
  const std::vector<std::string> on = {*event.channel == 0 ? "a channel" : event.channel};
  switch (event.kind) {
    case csp::Event::Kind::Parked:
      return {"park", lane, "", on, ""};
    case csp::Event::Kind::HandedOff:
      return {"handoff", lane, peer, on, text};
    case csp::Event::Kind::Buffered:
      return {"buffer", lane, "", on, peer.empty() ? text : peer + "'s " + text};
    case csp::Event::Kind::Taken:
      return {"take", lane, "", on, text};
    case csp::Event::Kind::Woken:
      return {"wake", lane, "", on, ""};
    case csp::Event::Kind::Closed:
      break;
  }
  return {"close", lane, "", on, ""};
}

// A select parks on all its channels at once, so its park events are merged into one
// line.
void Recorder::add(Line line) {
  const auto last = std::find_if(lines_.rbegin(), lines_.rend(), [&](const Line& before) {
    return before.lane == line.lane;
  });
  if (line.kind == "park" && last != lines_.rend() && last->kind == "park") {
    last->channels.push_back(std::move(line.channels.front()));
    return;
  }
  lines_.push_back(std::move(line));
}

bool Recorder::listensTo(const std::string& lane) {
  if (std::ranges::find(lanes_, lane, &Lane::id) != lanes_.end()) return true;
  if (acceptsAnyLane_) lanes_.push_back({lane, lane});
  return acceptsAnyLane_;
}

std::string Recorder::textOf(const csp::Event& event) const {
  if (event.value == nullptr) return "";
  const auto text = texts_.find(event.type);
  return text == texts_.end() ? "" : text->second(event.value);
}

// Sorts the channels of a park event into the order in which the program listed them,
// because a select shuffles its cases differently in each run.
std::string Recorder::json(Line line, std::size_t number) const {
  std::ranges::sort(line.channels, {}, [this](const std::string& name) {
    return std::ranges::find(channels_, name, &decltype(channels_)::value_type::first);
  });
  std::string out =
      "{\"seq\":" + std::to_string(number) + ",\"kind\":" + asJson(line.kind);
  if (!line.lane.empty()) out += ",\"lane\":" + asJson(line.lane);
  if (!line.to.empty()) out += ",\"to\":" + asJson(line.to);
  if (line.channels.size() == 1) out += ",\"channel\":" + asJson(line.channels.front());
  if (line.channels.size() > 1) {
    out += ",\"channels\":[";
    for (const auto& name : line.channels) {
      out += (out.back() == '[' ? "" : ",") + asJson(name);
    }
    out += "]";
  }
  if (!line.text.empty()) out += ",\"text\":" + asJson(line.text);
  return out + "}";
}

std::string Recorder::json() const {
  std::string out = "{\"title\":" + asJson(title_) + ",\n\"lanes\":[";
  for (const Lane& lane : lanes_) {
    out += (out.back() == '[' ? "" : ",") + ("{\"id\":" + asJson(lane.id));
    out += ",\"label\":" + asJson(lane.label) + "}";
  }
  out += "],\n\"channels\":[";
  for (const auto& [name, capacity] : channels_) {
    out += (out.back() == '[' ? "" : ",") + ("{\"name\":" + asJson(name));
    out += ",\"capacity\":" + std::to_string(capacity) + "}";
  }
  out += "],\n\"events\":[\n";
  for (std::size_t i = 0; i < lines_.size(); ++i) {
    out += (i == 0 ? "" : ",\n") + json(lines_[i], i + 1);
  }
  return out + "\n]}";
}

}  // namespace explore
