#include "raftdaemon/help.hpp"

#include <gtest/gtest.h>
#include <unistd.h>

#include <cstring>
#include <ostream>
#include <sstream>
#include <string>
#include <vector>

#include "base/text.hpp"
#include "raftdaemon/flag_table.hpp"
#include "raftdaemon/flags.hpp"

namespace raftdaemon {
namespace {

// A matcher that accepts any output of a death test, and stores it.
struct StoreOutput {
  using is_gtest_matcher = void;  // NOLINT(readability-identifier-naming)
  std::string* output;

  // NOLINTBEGIN(readability-identifier-naming)
  bool MatchAndExplain(const std::string& text, std::ostream*) const {
    *output = text;
    return true;
  }
  void DescribeTo(std::ostream* out) const { *out << "is any text"; }
  void DescribeNegationTo(std::ostream* out) const { *out << "is no text"; }
  // NOLINTEND(readability-identifier-naming)
};

// Returns what the parser prints for `flag` before it exits.
std::string outputOf(std::string flag, const Flags& defaults = {}) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  std::string program = "raftkv";
  std::vector<char*> argv = {program.data(), flag.data()};
  const auto parse = [&] {
    ::dup2(STDERR_FILENO, STDOUT_FILENO);
    (void)parseFlags(2, argv.data(), defaults);
  };
  std::string output;
  EXPECT_EXIT(parse(), testing::ExitedWithCode(0),
              testing::Matcher<const std::string&>(StoreOutput{&output}));
  return output;
}

// Returns the lines below a flag as one line, or an empty text if the flag is not listed.
std::string descriptionOf(std::string_view flag, const std::string& help) {
  std::istringstream lines(help);
  std::string description;
  bool isInside = false;
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("      ")) {
      if (isInside) description += line.substr(5);
      continue;
    }
    isInside = line.substr(0, line.find_first_of(" [", 2)) == base::text("  --", flag);
  }
  return description;
}

// Checks every flag that `help` lists, and returns the implemented flags that it omits.
std::vector<std::string_view> checkHelp(const std::string& help) {
  std::vector<std::string_view> omitted;
  for (const EtcdFlag& flag : etcdFlags()) {
    if (flag.support != Support::Implemented) continue;
    const std::string description = descriptionOf(flag.name, help);
    if (description.empty()) {
      omitted.push_back(flag.name);
      continue;
    }
    const std::size_t at = description.find(" Default: ");
    EXPECT_NE(at, std::string::npos) << flag.name << " has no default";
    EXPECT_GE(at, 30U) << flag.name << " needs a whole sentence";
  }
  for (const char* word : {"whoever", "nobody", "somebody", "anybody", " told", " we ",
                           " our ", " us ", "anew", " mend", "stands in", "refusal"}) {
    EXPECT_EQ(::strcasestr(help.c_str(), word), nullptr) << word;
  }
  return omitted;
}

TEST(HelpDeathTest, DescribesEveryFlagWithItsDefault) {
  const std::string help = outputOf("--help");
  for (const std::string_view flag : checkHelp(help)) {
    const std::string raftetcdOrTls =
        "auto-compaction-mode auto-compaction-retention "
        "max-txn-ops max-request-bytes snapshot-catchup-entries metrics "
#if STAGE >= AUTH
        "auth-token auth-token-ttl bcrypt-cost "
        "corrupt-check-time compact-hash-check-time feature-gates "
        "experimental-initial-corrupt-check experimental-compact-hash-check-enabled "
        "peer-comparison-interval "
#endif
        "enable-grpc-gateway cors host-whitelist self-signed-cert-validity "
        "listen-client-http-urls listen-metrics-urls max-concurrent-streams "
        "watch-progress-notify-interval auto-tls peer-auto-tls";
    EXPECT_NE(raftetcdOrTls.find(flag), std::string::npos) << flag << " is not listed";
  }
  EXPECT_TRUE(descriptionOf("election-timeout", help).ends_with("Default: 1000"));
  EXPECT_TRUE(descriptionOf("quota-backend-bytes", help).ends_with("0 (no limit)"));
  EXPECT_NE(help.find("snapshot restore SOURCE"), std::string::npos);
  EXPECT_NE(help.find("snapshot status SOURCE"), std::string::npos);
}

TEST(HelpDeathTest, VersionNamesTheRelease) {
  EXPECT_TRUE(outputOf("--version")
                  .ends_with(base::text(" Version: 3.6.0\nRelease: ", kRelease, "\n")));
}

#if STAGE >= WATCH
TEST(HelpDeathTest, DependsOnTheProgram) {
  const std::string etcd = outputOf("--help", {.data = "+raftetcd"});
  EXPECT_EQ(checkHelp(etcd), std::vector<std::string_view>());
  EXPECT_TRUE(descriptionOf("quota-backend-bytes", etcd).ends_with("(2 GiB)"));

  const std::string witness = outputOf("--help", {.data = ""});
  (void)checkHelp(witness);
  EXPECT_TRUE(descriptionOf("snapshot-count", witness).starts_with(" Has no effect"));
  EXPECT_EQ(witness.find("snapshot restore"), std::string::npos);
}

#endif
}  // namespace
}  // namespace raftdaemon
