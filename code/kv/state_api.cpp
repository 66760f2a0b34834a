// Tested by kv/state_api_test.cpp.
#include "kv/state_api.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>

#include "raftnet/responses.hpp"
#include "server/recovery/backup.hpp"

namespace kv {
namespace {

constexpr std::size_t kAtATime = 100;  // writes wait while keys are copied

std::string wordIn(const raftnet::HttpRequest& request, const std::string& name) {
  const auto found = request.query.find(name);
  return found == request.query.end() ? std::string() : found->second;
}

std::optional<std::size_t> numberIn(const std::string& text) {
  std::size_t number = 0;
  const char* const end = text.data() + text.size();
  const auto read = std::from_chars(text.data(), end, number);
  return read.ec == std::errc() && read.ptr == end ? std::optional(number) : std::nullopt;
}

// Percent-encodes `key`, so that a client can paste it into a URL.
void appendEscaped(std::string& out, const std::string& key) {
  constexpr std::string_view kPlain =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~/";
  constexpr std::string_view kDigits = "0123456789ABCDEF";
  for (const char c : key) {
    if (kPlain.find(c) != std::string_view::npos) {
      out += c;
      continue;
    }
    const auto byte = static_cast<unsigned char>(c);
    out += {'%', kDigits[byte >> 4U], kDigits[byte & 15U]};
  }
}

}  // namespace

raftnet::HttpResponse answerKeys(const raftnet::HttpRequest& request,
                                 server::Server& server, const Store& store) {
  const std::string prefix = wordIn(request, "prefix");
  const std::string limit = wordIn(request, "limit");
  std::optional<std::size_t> left = numberIn(limit.empty() ? "-" : limit);
  if (!limit.empty() && !left)
    return raftnet::textResponse(400,
                                 "the limit parameter must be a non-negative integer");
  const raftnet::Deadline deadline(request);
  const auto error = server.linearizableReadNotify(deadline.ctx);
  if (error) return raftnet::responseFor(error);

  std::string out;
  std::string after = wordIn(request, "after");
  while (!left || *left > 0) {
    const std::size_t most = std::min(kAtATime, left.value_or(kAtATime));
    const auto keys = store.keys(prefix, after, most);
    for (const std::string& key : keys) {
      appendEscaped(out, key);
      out += '\n';
    }
    if (keys.size() < most) break;
    if (left) *left -= most;
    after = keys.back();
  }
  return {.body = std::move(out)};
}

raftnet::HttpResponse answerSnapshot(const raftnet::HttpRequest& request,
                                     server::Server& server) {
  const raftnet::Deadline deadline(request);
  const auto state = server.backup(deadline.ctx);
  if (!state) return raftnet::responseFor(state.error());
  return {.body = server::backupOf(*state), .type = "application/octet-stream"};
}

}  // namespace kv
