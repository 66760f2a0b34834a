// Tested by raftdaemon/config_file_test.cpp and raftdaemon/config_file_fuzz.cpp.
#include "raftdaemon/config_file.hpp"

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <optional>
#include <system_error>
#include <utility>

#include "base/text.hpp"
#include "raftdaemon/etcd_flags.hpp"
#include "raftdaemon/yaml_tree.hpp"

namespace raftdaemon {
namespace {

constexpr std::size_t kMaxConfigFileBytes = 1U << 20U;
constexpr std::size_t kMaxConfigValueBytes = 128U << 10U;  // Linux's limit for a flag

// A key's path in the file, and the name that it has among the flags.
struct Spelling {
  std::string_view path;
  std::string_view name;
};

// The nested sections. A key in a section is a flag's name without the section's prefix.
constexpr Spelling kConfigSections[] = {
    {"client-transport-security", ""},
    {"peer-transport-security", "peer-"},
    {"socket-options", "socket-"},
    {"discovery-config", "discovery-"},
    {"discovery-config.client", "discovery-"},
    {"discovery-config.client.secure", "discovery-"},
    {"discovery-config.client.auth", "discovery-"},
};

// The keys that do not follow that rule.
constexpr Spelling kRenamedKeys[] = {
    {"client-transport-security.allowed-hostname", "client-cert-allowed-hostname"},
    {"client-transport-security.crl-file", "client-crl-file"},
    {"peer-transport-security.allowed-cn", "peer-cert-allowed-cn"},
    {"peer-transport-security.allowed-hostname", "peer-cert-allowed-hostname"},
    {"discovery-config.client.auth.username", "discovery-user"},
    {"experimental-snapshot-catch-up-entries", "snapshot-catchup-entries"},
};

// etcd enforces this key, although it has no flag for it.
constexpr EtcdFlag kClientAllowedCn{
    "client-transport-security.allowed-cn",
    FlagType::Text,
    Support::Rejected,
    {"the common names of client certificates are not checked",
     "use allowed-hostname or a CA that signs only the allowed clients, then remove the "
     "setting"}};

const EtcdFlag* flagOfKey(const std::string& path, const std::string& name) {
  if (path == kClientAllowedCn.name) return &kClientAllowedCn;
  const auto* const renamed =
      std::ranges::find(kRenamedKeys, std::string_view(path), &Spelling::path);
  if (renamed != std::ranges::end(kRenamedKeys)) return findEtcdFlag(renamed->name);
  return name == "config-file" ? nullptr : findEtcdFlag(name);
}

// YAML also writes integers as 1_000, and Helm writes large ones as 8.589934592e+09.
std::string withPlainDigits(const std::string& text) {
  constexpr double kMaxExactInteger = 0x1p53;
  if (text.find_first_of("_.eE") == std::string::npos) return text;
  std::string digits = text;
  std::erase(digits, '_');
  double number = 0;
  const char* const end = digits.data() + digits.size();
  const auto [stop, error] = std::from_chars(digits.data(), end, number);
  const bool isInteger = error == std::errc() && stop == end &&
                         std::abs(number) <= kMaxExactInteger &&
                         number == std::floor(number);
  return isInteger ? base::text(static_cast<std::int64_t>(number)) : text;
}

// YAML has Go's integers too, but reads 08 as a floating-point number.
std::optional<std::int64_t> integerInYaml(const std::string& text) {
  if (const auto integer = integerIn(text)) return integer;
  const std::string number = text.substr(text.starts_with('+') ? 1 : 0);
  const bool hasOnlyDigits = text.find_first_not_of("+-0123456789") == std::string::npos;
  return integerIn(withPlainDigits(number + (hasOnlyDigits ? "." : "")));
}

// Returns a scalar in the syntax of the command line.
std::string flagValueOf(const EtcdFlag& flag, const YamlNode& scalar) {
  std::string text = scalar.text;
  while (text.ends_with('\n')) text.pop_back();  // the end of a block scalar
  if (flag.type == FlagType::Boolean) {
    if (isListed(text, "y|Y|yes|Yes|YES|on|On|ON")) return "true";
    return isListed(text, "n|N|no|No|NO|off|Off|OFF") ? "false" : text;
  }
  if (!scalar.isPlain || isListed(flag.name, "name|initial-cluster-token")) return text;
  if (flag.type == FlagType::Text && flag.name != "auto-compaction-retention") {
    return withPlainDigits(text);
  }
  const std::optional<std::int64_t> number = integerInYaml(text);
  if (!number) return text;
  if (flag.name == "self-signed-cert-validity" && *number == 0) return "";  // as in etcd
  return base::text(*number, flag.type == FlagType::Duration && *number != 0 ? "ns" : "");
}

class ConfigTranslator {
 public:
  ConfigTranslator(ConfigFile& file, const std::string& path)
      : file_(file), path_(path) {}

  void readSection(const YamlNode& section, const Spelling& spelling);

 private:
  void readSetting(const EtcdFlag& flag, const std::string& key, const YamlNode& node);
  std::string valueOfList(const std::string& key, const YamlNode& list);
  void reject(const YamlNode& node, const std::string& key, std::string_view why);

  ConfigFile& file_;
  const std::string& path_;
};

void ConfigTranslator::reject(const YamlNode& node, const std::string& key,
                              std::string_view why) {
  if (!file_.error.empty()) return;
  file_.error = base::text(path_, ": line ", node.line, ": ", key, " ", why);
}

void ConfigTranslator::readSection(const YamlNode& section, const Spelling& spelling) {
  for (const auto& [name, node] : section.entries) {
    const std::string key =
        base::text(spelling.path, spelling.path.empty() ? "" : ".", printable(name));
    const auto* const inner =
        std::ranges::find(kConfigSections, std::string_view(key), &Spelling::path);
    if (inner != std::ranges::end(kConfigSections)) {
      if (node->kind == YamlNode::Kind::Mapping) {
        readSection(*node, *inner);
      } else if (node->kind != YamlNode::Kind::Null) {
        reject(*node, key, "is a section — indent `name: value` lines below it");
      }
    } else if (const EtcdFlag* flag = flagOfKey(key, base::text(spelling.name, name))) {
      readSetting(*flag, key, *node);
    } else {
      file_.warnings.push_back(
          base::text("ignoring ", key, " in ", path_,
                     ": no setting has this name; check its spelling and indentation"));
    }
  }
}

// An item with a comma would become two items, and an empty item would vanish. In a list
// of allowed names, either change could admit more clients than the operator has listed.
std::string ConfigTranslator::valueOfList(const std::string& key, const YamlNode& list) {
  std::string value;
  for (const YamlNode* item : list.items) {
    if (value.size() > kMaxConfigValueBytes) break;
    if (item->kind != YamlNode::Kind::Scalar || item->text.empty() ||
        item->text.find(',') != std::string::npos) {
      reject(*item, key,
             "has an item that is empty, nested or contains a comma — write one value "
             "per item");
      break;
    }
    value += base::text(value.empty() ? "" : ",", item->text);
  }
  return value;
}

void ConfigTranslator::readSetting(const EtcdFlag& flag, const std::string& key,
                                   const YamlNode& node) {
  using Kind = YamlNode::Kind;
  if (node.kind == Kind::Null) return;
  if (node.kind == Kind::Mapping) {
    return reject(node, key, "cannot have keys below it — give it a value, in quotes");
  }
  std::string value =
      node.kind == Kind::List ? valueOfList(key, node) : flagValueOf(flag, node);
  // In etcd, an empty text differs from the default only for these two flags.
  if (value.empty() && !isListed(flag.name, "auth-token|initial-cluster-token")) return;
  if (value.size() > kMaxConfigValueBytes || value.find('\0') != std::string::npos) {
    return reject(node, key, "has over 128 KiB or a zero byte — correct the value");
  }
  if (flag.type == FlagType::Boolean && !booleanIn(value)) {
    return reject(node, key, "is not a boolean value — write true or false");
  }
  const auto other = std::ranges::find(file_.settings, &flag, &Setting::flag);
  if (other == file_.settings.end()) {
    file_.settings.push_back({&flag, base::text(key, " in ", path_), std::move(value)});
  } else if (other->value != value) {
    reject(node, key, base::text("contradicts ", other->source, " — remove one of them"));
  }
}

ConfigFile translateConfig(std::string_view text, const std::string& shown) {
  const YamlTree tree(text);
  if (!tree.error.empty()) return {.error = base::text(shown, ": ", tree.error)};
  ConfigFile file;
  for (const std::string& warning : tree.warnings) {
    file.warnings.push_back(base::text(shown, ": ", warning));
  }
  if (tree.root == nullptr || tree.root->kind == YamlNode::Kind::Null) {
    file.warnings.push_back(shown + " has no settings, so the defaults apply");
    return file;
  }
  if (tree.root->kind != YamlNode::Kind::Mapping) {
    return {.error = shown +
                     " is not a YAML mapping — write each setting as `name: value`; a "
                     "file of ETCD_NAME=value lines belongs in the environment"};
  }
  ConfigTranslator(file, shown).readSection(*tree.root, {});
  return file.error.empty() ? file : ConfigFile{.error = file.error};
}

}  // namespace

// Text that was copied from a web page often has no-break spaces, which look like spaces.
// They get the blame if the file would be read better with spaces in their place.
ConfigFile parseConfigFile(std::string_view text, const std::string& path) {
  constexpr std::string_view kNoBreakSpace = "\u00A0";
  ConfigFile file = translateConfig(text, printable(path));
  const std::size_t first = text.find(kNoBreakSpace);
  if (first == std::string_view::npos) return file;
  std::string spaced;
  for (std::size_t at = 0; at < text.size();) {
    const bool isNoBreak = text.substr(at).starts_with(kNoBreakSpace);
    spaced += isNoBreak ? ' ' : text[at];
    at += isNoBreak ? kNoBreakSpace.size() : 1;
  }
  const ConfigFile corrected = translateConfig(spaced, "");
  if (!corrected.error.empty()) return file;
  const std::string line = base::text(
      printable(path), ": line ", 1 + std::ranges::count(text.substr(0, first), '\n'),
      ": a no-break space (U+00A0) is not white space in YAML — replace each of them "
      "with an ordinary space");
  if (!file.error.empty()) return {.error = line};
  if (corrected.warnings.size() < file.warnings.size()) file.warnings.push_back(line);
  return file;
}

ConfigFile readConfigFile(const std::string& path) {
  std::string text(kMaxConfigFileBytes + 1, '\0');
  int error = 0;
  if (std::FILE* const stream = std::fopen(path.c_str(), "rbe")) {
    text.resize(std::fread(text.data(), 1, text.size(), stream));
    if (std::ferror(stream) != 0) error = errno;
    std::fclose(stream);
  } else {
    error = errno;
  }
  if (error == 0 && text.size() <= kMaxConfigFileBytes)
    return parseConfigFile(text, path);
  const std::string why =
      error == 0 ? "it is larger than 1 MiB" : std::generic_category().message(error);
  return {.error = base::text("cannot read the configuration file ", printable(path),
                              ": ", why, " — give a YAML file that this user can read")};
}

}  // namespace raftdaemon
