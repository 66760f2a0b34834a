#include "raftcheck/core/abridge.hpp"

#include <utility>
#include <vector>

#include "base/text.hpp"

namespace raftcheck::core {
namespace {

constexpr std::size_t kUsualObjectBytes = 130;
constexpr std::size_t kMaxObjectBytes = 400;
constexpr std::size_t kMinValueBytes = 20;  // Any integer fits.

std::string visibleText(const Json& json) {
  if (json.text().find("\"_") == std::string_view::npos || json.string())
    return std::string(json.text());
  std::string out;
  for (const Json& element : json.elements())
    out += base::text(out.empty() ? "" : ",", visibleText(element));
  for (const auto& [name, value] : json.members()) {
    if (!isOpaque(name))
      out += base::text(out.empty() ? "\"" : ",\"", name, "\":", visibleText(value));
  }
  return json.kind() == Json::Kind::Array ? "[" + out + "]" : "{" + out + "}";
}

// A list or an object keeps its closing bracket.
std::string cutValue(const std::string& value, std::size_t maxBytes) {
  if (value.size() <= maxBytes + 4) return value;
  const bool isNested = value.ends_with(']') || value.ends_with('}');
  return excerpt(value, maxBytes) + (isNested ? value.substr(value.size() - 1) : "");
}

}  // namespace

std::string withoutOpaqueFields(std::string_view json) {
  JsonDocument document;
  return document.parse(json).empty() ? visibleText(document.root()) : std::string(json);
}

std::string abridged(const Json& object, std::string_view omitted) {
  std::vector<std::pair<std::string_view, std::string>> fields;
  for (const auto& [name, value] : object.members()) {
    if (isOpaque(name) || name == omitted) continue;
    std::erase(fields.emplace_back(name, visibleText(value)).second, '"');
  }
  std::string out;
  for (std::size_t bytes = kUsualObjectBytes; bytes >= kMinValueBytes; bytes -= 10) {
    out.clear();
    for (const auto& [name, value] : fields)
      out += base::text(out.empty() ? "" : ",", name, ":", cutValue(value, bytes));
    if (out.size() <= kUsualObjectBytes) break;
  }
  return "{" + excerpt(out, kMaxObjectBytes) + "}";
}

std::string describeMessage(std::string_view type, std::string_view body) {
  JsonDocument document;
  const std::string fields =
      document.parse(body).empty() ? abridged(document.root(), "type") : "{}";
  return excerpt(type, 40) + (fields == "{}" ? "" : " " + fields);
}

}  // namespace raftcheck::core
