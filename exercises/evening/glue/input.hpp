// Reads the fields of one line from raftcheck, without building a tree of JSON values.
//
// A search for a field's name is enough for this node's inputs: they are compact JSON, no
// name occurs twice in a line, and no string contains a quotation mark or an escape.
#pragma once

#include <charconv>
#include <cstdint>
#include <string_view>
#include <vector>

namespace evening {

// Removes everything up to the end of the next integer from `text`, and returns that
// integer, or 0 if there is none. For "n2", the result is 2.
template <typename Integer = int>
Integer takeNumber(std::string_view& text) {
  while (!text.empty() && text[0] != '-' && (text[0] < '0' || text[0] > '9')) {
    text.remove_prefix(1);
  }
  Integer number = 0;
  const char* end = std::from_chars(text.data(), text.data() + text.size(), number).ptr;
  text.remove_prefix(end - text.data());
  return number;
}

class Input {
 public:
  explicit Input(std::string_view line) : line_(line) {}

  bool has(std::string_view name) const { return !after(name).empty(); }

  bool isTrue(std::string_view name) const { return after(name).starts_with("true"); }

  // Returns an integer, or the number in the name of a node or a client.
  template <typename Integer = int>
  Integer number(std::string_view name, Integer ifMissing = 0) const {
    std::string_view text = after(name);
    return text.empty() ? ifMissing : takeNumber<Integer>(text);
  }

  std::string_view string(std::string_view name) const { return unquoted(after(name)); }

  std::vector<std::string_view> strings(std::string_view name) const {
    std::vector<std::string_view> items;
    std::string_view rest = after(name);
    while (rest.starts_with("[\"") || rest.starts_with(",\"")) {
      items.push_back(unquoted(rest.substr(1)));
      rest.remove_prefix(items.back().size() + 3);
    }
    return items;
  }

 private:
  static std::string_view unquoted(std::string_view text) {
    return text.empty() ? text : text.substr(1, text.find('"', 1) - 1);
  }

  // Returns the line from the field's value on, or nothing if the field is missing.
  std::string_view after(std::string_view name) const {
    for (size_t at = 0; (at = line_.find(name, at + 1)) != std::string_view::npos;) {
      const std::string_view rest = line_.substr(at + name.size());
      if (line_[at - 1] == '"' && rest.starts_with("\":")) return rest.substr(2);
    }
    return {};
  }

  std::string_view line_;
};

}  // namespace evening
