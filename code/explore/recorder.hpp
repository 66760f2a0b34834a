// Recorder: records the operations of threads and channels as a JSON trace, from which
// tools/drawing draws a sequence diagram.
//
// Channels report their events through csp/observe.hpp. The program can add calls,
// returns and notes.
//
// Tested by explore/explore_test.cpp.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "csp/observe.hpp"

namespace explore {

/// One column of the diagram: the thread that passed `id` to csp::nameThread().
struct Lane {
  std::string id;
  std::string label;
};

/// Collects the events of one run in order. Only one recorder may exist at a time.
class Recorder : public csp::Observer {
 public:
  /// Records only the given lanes, or every thread if `lanes` is empty.
  explicit Recorder(std::string title, std::vector<Lane> lanes = {});
  ~Recorder() override;

  /// Lists a channel with its capacity.
  template <class Handle>
  void channel(const Handle& channel) {
    channels_.emplace_back(channel.name(), channel.capacity());
  }

  /// Sets the function that formats a value of type T as an arrow's label. Without such a
  /// function, the arrow has no label.
  template <class T, class Text>
  void describe(Text text) {
    texts_[&csp::kTypeMark<T>] = [text](const void* value) {
      return text(*static_cast<const T*>(value));
    };
  }

  /// Records a call by the running thread.
  void call(const std::string& text);

  /// Records that the running thread returns from its call.
  void returns(const std::string& text = "");

  /// Adds a note to a lane, or across the whole diagram if `lane` is empty.
  void note(const std::string& lane, const std::string& text);

  /// Returns the trace as JSON.
  std::string json() const;

  /// Called by the channels.
  void on(const csp::Event& event) override;

 protected:
  /// Returns the number of recorded lines. The park events of one select are one line.
  std::size_t size() const { return lines_.size(); }

 private:
  struct Line {
    std::string kind;
    std::string lane;
    std::string to;
    std::vector<std::string> channels;
    std::string text;
  };

  void add(Line line);
  bool listensTo(const std::string& lane);
  std::string textOf(const csp::Event& event) const;
  std::string json(Line line, std::size_t number) const;

  static Line lineOf(const csp::Event& event, const std::string& text);

  const std::string title_;
  const bool acceptsAnyLane_;  // an unknown thread gets a new lane
  std::vector<Lane> lanes_;
  std::vector<std::pair<std::string, std::size_t>> channels_;
  std::map<const void*, std::function<std::string(const void*)>> texts_;
  std::vector<Line> lines_;
};

}  // namespace explore
