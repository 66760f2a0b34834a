// Recorder: writes down what threads and channels do, as a trace: the events that a
// picture is drawn from. tools/drawing reads it.
//
// Channels report by themselves (csp/observe.hpp). What only the program knows it may
// add: that a function was called, what it returned, a remark.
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

/// One column of the picture: a thread that called itself `id` with csp::nameThread().
struct Lane {
  std::string id;
  std::string label;
};

/// What happened, in order. One recorder lives at a time.
class Recorder : public csp::Observer {
 public:
  /// Listens to these lanes only; to whoever comes, if there are none.
  explicit Recorder(std::string title, std::vector<Lane> lanes = {});
  ~Recorder() override;

  /// Lists a channel with its capacity.
  template <class Handle>
  void channel(const Handle& channel) {
    channels_.emplace_back(channel.name(), channel.capacity());
  }

  /// Says how a T is written on an arrow. Without it, an arrow carries no text.
  template <class T, class Text>
  void describe(Text text) {
    texts_[&csp::kTypeMark<T>] = [text](const void* value) {
      return text(*static_cast<const T*>(value));
    };
  }

  /// The running thread's lane calls something.
  void call(const std::string& text);

  /// It returns from that.
  void returns(const std::string& text = "");

  /// A remark, in a lane or, with "", across the picture.
  void note(const std::string& lane, const std::string& text);

  /// The trace, as JSON.
  std::string json() const;

  /// Called by the channels.
  void on(const csp::Event& event) override;

 protected:
  /// How many lines there are. All notes that a select leaves are one.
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
  const bool isOpen_;  // for lanes that nobody named before
  std::vector<Lane> lanes_;
  std::vector<std::pair<std::string, std::size_t>> channels_;
  std::map<const void*, std::function<std::string(const void*)>> texts_;
  std::vector<Line> lines_;
};

}  // namespace explore
