// Turns the lists of the --listen-* flags into addresses to bind, and validates them.
//
// etcd: configureClientListeners in server/embed/etcd.go. Tested by
// raftdaemon/listeners_test.cpp.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "raftdaemon/flags.hpp"

namespace raftdaemon {

/// One address to bind.
struct ListenAddress {
  std::string flag;  ///< The flag that lists the address, for error messages.
  std::string url;   ///< The TLS URL, if the address is listed with and without TLS.
  bool allowsBoth = false;  ///< Whether the address is listed with and without TLS.
};

/// Returns the addresses in the comma-separated `list` of `flag`, each only once.
std::vector<ListenAddress> listenAddresses(const std::string& flag,
                                           const std::string& list);

/// Returns the addresses of all --listen-* flags except --listen-peer-urls.
std::vector<ListenAddress> clientSideAddresses(const Flags& flags);

/// Returns the URLs of those flags, which share the client TLS files, as one list.
std::string clientSideUrls(const Flags& flags);

/// Returns whether a comma-separated list has an https:// or unixs:// URL.
bool hasTlsUrl(const std::string& list);

/// Returns whether the member advertises only TLS peer URLs but listens at none. It then
/// serves TLS on its peer ports if it has a certificate, as earlier releases did.
bool takesPeerTlsFromAdvertisedUrls(const Flags& flags);

/// Removes white space, empty items and repeated items from the lists of URLs in `flags`,
/// and writes their schemes in lower case. `flags.initialCluster` keeps repeated items.
void normalizeUrls(Flags& flags);

/// Returns the default of --initial-cluster: this member with all its peer URLs.
std::string clusterOfOne(const Flags& flags);

/// Why the value of a flag is rejected.
struct UrlProblem {
  std::string flag;
  std::string reason;
};

/// Returns the first problem with the URLs in `flags`, if there is one.
std::optional<UrlProblem> findUrlProblem(const Flags& flags);

}  // namespace raftdaemon
