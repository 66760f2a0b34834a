// Tested by raftdaemon/config_file_test.cpp and raftdaemon/config_file_fuzz.cpp.
#include "raftdaemon/yaml_tree.hpp"

#include <yaml.h>

#include <algorithm>
#include <cctype>

#include "base/check.hpp"
#include "base/text.hpp"
#include "raftdaemon/etcd_flags.hpp"

namespace raftdaemon {
namespace {

constexpr int kMaxYamlDepth = 16;
constexpr std::size_t kMaxYamlNodes = 10'000;  // each alias and merged entry counts too
constexpr std::size_t kMaxYamlKeyBytes = 256;

const char* charsOf(const yaml_char_t* bytes) {
  return bytes == nullptr ? "" : reinterpret_cast<const char*>(bytes);
}

}  // namespace

// A recursive descent over libyaml's events. Each function starts at the first event of
// its node and ends at the last. After an error, it returns false or null.
class YamlTree::Builder {
 public:
  Builder(YamlTree& tree, std::string_view text) : tree_(tree), text_(text) {
    RAFT_CHECK(yaml_parser_initialize(&parser_) != 0, "the parser gets its memory");
    yaml_parser_set_input_string(
        &parser_, reinterpret_cast<const unsigned char*>(text_.c_str()), text_.size());
  }
  Builder(const Builder&) = delete;
  ~Builder() {
    yaml_event_delete(&event_);
    yaml_parser_delete(&parser_);
  }

  const YamlNode* readStream();

 private:
  using Kind = YamlNode::Kind;

  bool next();
  bool reject(std::size_t line, std::string_view cause, std::string_view remedy);
  bool count(std::size_t nodes);
  const YamlNode* readNode(int depth);
  void readScalar(YamlNode& node) const;
  bool readList(YamlNode& node, int depth);
  bool readMapping(YamlNode& node, int depth);
  bool merge(YamlNode& node, const YamlNode& source);
  std::size_t line() const { return event_.start_mark.line + 1; }

  YamlTree& tree_;
  const std::string text_;
  yaml_parser_t parser_{};
  yaml_event_t event_{};
  std::map<std::string, const YamlNode*> anchors_;
  std::size_t count_ = 0;
};

bool YamlTree::Builder::reject(std::size_t line, std::string_view cause,
                               std::string_view remedy) {
  tree_.error = base::text("line ", line, ": ", cause, " — ", remedy);
  return false;
}

bool YamlTree::Builder::next() {
  yaml_event_delete(&event_);
  if (yaml_parser_parse(&parser_, &event_) != 0) return true;
  const char* const problem = parser_.problem ? parser_.problem : "out of memory";
  if (parser_.error == YAML_READER_ERROR) {
    tree_.error = base::text("byte ", parser_.problem_offset, ": ", problem,
                             " — save the file as UTF-8 text");
    return false;
  }
  const bool hasTabs = text_.starts_with('\t') || text_.find("\n\t") != std::string::npos;
  return reject(parser_.problem_mark.line + 1, problem,
                hasTabs ? "indent with spaces instead of tabs, and check the YAML syntax"
                        : "correct the YAML syntax in or before this line");
}

bool YamlTree::Builder::count(std::size_t nodes) {
  count_ += nodes;
  return count_ <= kMaxYamlNodes ||
         reject(line(), base::text("more than ", kMaxYamlNodes, " keys and values"),
                "remove everything that is not a setting");
}

const YamlNode* YamlTree::Builder::readStream() {
  const YamlNode* first = nullptr;
  if (!next()) return nullptr;  // the start of the stream
  while (next() && event_.type == YAML_DOCUMENT_START_EVENT) {
    const YamlNode* const node = next() ? readNode(0) : nullptr;
    if (node == nullptr || !next()) return nullptr;  // the end of the document
    if (first == nullptr) {
      first = node;
    } else if (node->kind != Kind::Null) {
      tree_.warnings.push_back(
          base::text("line ", node->line, ": only the first YAML document is read"));
    }
  }
  return tree_.error.empty() ? first : nullptr;
}

const YamlNode* YamlTree::Builder::readNode(int depth) {
  if (!count(1)) return nullptr;
  if (depth > kMaxYamlDepth) {
    reject(line(), base::text("more than ", kMaxYamlDepth, " levels of nesting"),
           "remove everything that is not a setting");
    return nullptr;
  }
  if (event_.type == YAML_ALIAS_EVENT) {
    const auto found = anchors_.find(charsOf(event_.data.alias.anchor));
    if (found != anchors_.end()) return found->second;
    reject(line(), "an alias has no anchor before it",
           "define the anchor, or put quotes around a value that starts with *");
    return nullptr;
  }
  YamlNode& node = tree_.nodes_.emplace_back();
  node.line = line();
  std::string anchor;
  if (event_.type == YAML_SCALAR_EVENT) {
    anchor = charsOf(event_.data.scalar.anchor);
    readScalar(node);
  } else if (event_.type == YAML_SEQUENCE_START_EVENT) {
    anchor = charsOf(event_.data.sequence_start.anchor);
    if (!readList(node, depth)) return nullptr;
  } else {
    RAFT_CHECK(event_.type == YAML_MAPPING_START_EVENT, "libyaml's events are nested");
    anchor = charsOf(event_.data.mapping_start.anchor);
    if (!readMapping(node, depth)) return nullptr;
  }
  // The anchor is defined only now, so that no node can contain itself.
  if (!anchor.empty()) anchors_[anchor] = &node;
  return &node;
}

void YamlTree::Builder::readScalar(YamlNode& node) const {
  const auto& scalar = event_.data.scalar;
  node.text.assign(charsOf(scalar.value), scalar.length);
  const std::string_view tag = charsOf(scalar.tag);
  // Tools that rewrite a file may add these tags, as in `!!merge <<: *defaults`.
  const bool hasImpliedTag =
      tag == YAML_INT_TAG || tag == YAML_FLOAT_TAG || tag == "tag:yaml.org,2002:merge";
  node.isPlain = tag.empty() ? scalar.style == YAML_PLAIN_SCALAR_STYLE : hasImpliedTag;
  const bool isNull =
      node.isPlain ? isListed(node.text, "|~|null|Null|NULL") : tag == YAML_NULL_TAG;
  node.kind = isNull ? Kind::Null : Kind::Scalar;
}

bool YamlTree::Builder::readList(YamlNode& node, int depth) {
  node.kind = Kind::List;
  while (next()) {
    if (event_.type == YAML_SEQUENCE_END_EVENT) return true;
    const YamlNode* const item = readNode(depth + 1);
    if (item == nullptr) return false;
    node.items.push_back(item);
  }
  return false;
}

bool YamlTree::Builder::readMapping(YamlNode& node, int depth) {
  node.kind = Kind::Mapping;
  std::vector<const YamlNode*> merged;
  while (next() && event_.type != YAML_MAPPING_END_EVENT) {
    const YamlNode* const key = readNode(depth + 1);
    const YamlNode* const value = key && next() ? readNode(depth + 1) : nullptr;
    if (value == nullptr) return false;
    if (key->kind != Kind::Scalar || key->text.size() > kMaxYamlKeyBytes) {
      return reject(key->line, "a key is not a name",
                    "write each setting as `name: value`, and fill in any {{template}}");
    }
    if (key->isPlain && key->text == "<<") {
      if (value->kind != Kind::List) merged.push_back(value);
      if (!count(value->items.size())) return false;
      merged.insert(merged.end(), value->items.begin(), value->items.end());
      continue;
    }
    std::string name = key->text;
    std::ranges::transform(name, name.begin(), [](unsigned char c) {
      return static_cast<char>(std::tolower(c));
    });
    if (node.entries.insert_or_assign(name, value).second) continue;
    tree_.warnings.push_back(base::text("line ", key->line, ": ", printable(name),
                                        " is repeated, and only its last value is used"));
  }
  const auto mergeOne = [&](const YamlNode* source) { return merge(node, *source); };
  return tree_.error.empty() && std::ranges::all_of(merged, mergeOne);
}

// A mapping's own keys take precedence over merged keys.
bool YamlTree::Builder::merge(YamlNode& node, const YamlNode& source) {
  if (source.kind != Kind::Mapping) {
    return reject(source.line, "the value of << is not a mapping",
                  "give it an alias of a mapping");
  }
  if (!count(source.entries.size())) return false;
  node.entries.insert(source.entries.begin(), source.entries.end());
  return true;
}

YamlTree::YamlTree(std::string_view text) {
  root = Builder(*this, text).readStream();
}

}  // namespace raftdaemon
