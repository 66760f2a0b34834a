// Parses YAML, and therefore JSON, into a tree whose size is bounded.
//
// libyaml does the parsing. This file resolves aliases and merge keys ("<<") without
// copying subtrees, so a small file cannot expand into a large tree.
//
// Tested by raftdaemon/config_file_test.cpp and raftdaemon/config_file_fuzz.cpp.
#pragma once

#include <cstddef>
#include <deque>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace raftdaemon {

/// A scalar, list or mapping. Its children belong to the same YamlTree.
struct YamlNode {
  /// The kinds of node. A null is an absent value, "~" or "null".
  enum class Kind { Null, Scalar, List, Mapping };

  Kind kind = Kind::Null;
  std::size_t line = 0;   ///< The line on which the node starts, counted from 1.
  std::string text = {};  ///< The value of a scalar.
  bool isPlain = false;   ///< Whether a scalar may be a number or a merge key.
  std::vector<const YamlNode*> items = {};  ///< The items of a list.

  /// The entries of a mapping. Keys are in lower case, because etcd ignores their case.
  std::map<std::string, const YamlNode*> entries = {};
};

/// The first document of a YAML text.
class YamlTree {
 public:
  /// Parses `text`, which is UTF-8, or UTF-16 with a byte order mark.
  explicit YamlTree(std::string_view text);
  YamlTree(const YamlTree&) = delete;
  YamlTree& operator=(const YamlTree&) = delete;

  /// The document's top node, or null if the text has an error or no document.
  const YamlNode* root = nullptr;
  std::string error;                  ///< The cause and the remedy, or an empty text.
  std::vector<std::string> warnings;  ///< Parts of the text that have no effect.

 private:
  class Builder;

  std::deque<YamlNode> nodes_;  // a deque never moves its elements
};

}  // namespace raftdaemon
