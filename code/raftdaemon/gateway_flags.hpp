// The flags for HTTP clients: --enable-grpc-gateway, --cors and --host-whitelist.
//
// etcd: AddFlags in server/embed/config.go. Tested by raftdaemon/flags_test.cpp.
#pragma once

#include <CLI/CLI.hpp>
#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "raftdaemon/etcd_flags.hpp"
#include "raftdaemon/flags.hpp"
#include "rafthttp/urls.hpp"

namespace raftdaemon {

/// Returns whether `text` is "*" or has the form in which a browser sends its origin.
inline bool isOrigin(std::string_view text) {
  const std::size_t schemeEnd = text.find("://");
  if (schemeEnd == 0 || schemeEnd == std::string_view::npos) return text == "*";
  const std::string_view host = text.substr(schemeEnd + 3);
  return !host.empty() && host.find_first_of("/?#* ") == std::string_view::npos;
}

/// Returns the items of `list`. An empty list would allow everything, whereas etcd
/// accepts no empty --cors and rejects every host for an empty --host-whitelist.
inline std::vector<std::string> allowedItems(const char* flag, const std::string& list) {
  std::vector<std::string> items = urlsIn(withoutBlanks(list));
  if (!items.empty()) return items;
  throw CLI::ValidationError(flag, "is empty; list what is allowed, or give * for all");
}

/// Registers the flags with `app`, which stores their values in `flags`.
inline void addGatewayFlags(CLI::App& app, Flags& flags) {
  // The other programs reject a whitelist, because ignoring it would admit every host.
  app.add_option_function<std::string>("--host-whitelist", [&](const std::string& list) {
    const auto& hosts = flags.hostWhitelist = allowedItems("--host-whitelist", list);
    if (flags.servesEtcd() || std::ranges::count(hosts, "*") > 0) return;
    throw CLI::ValidationError(
        "--host-whitelist",
        "is supported only by raftetcd; require client certificates with "
        "--trusted-ca-file, then remove the setting");
  });
  if (!flags.servesEtcd()) return;
  app.add_flag("--enable-grpc-gateway", flags.enableGrpcGateway);
  app.add_option_function<std::string>("--cors", [&](const std::string& list) {
    flags.cors = allowedItems("--cors", list);
    for (std::string& origin : flags.cors) origin = withPlainScheme(origin);
    const auto isAccepted = [](const std::string& origin) {
      return isOrigin(origin) || rafthttp::isValidUrl(origin);  // etcd takes any URL
    };
    if (std::ranges::all_of(flags.cors, isAccepted)) return;
    throw CLI::ValidationError(
        "--cors", "expected * or origins without a path, such as https://example.com");
  });
}

}  // namespace raftdaemon
