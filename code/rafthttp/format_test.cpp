#include "rafthttp/format.hpp"

#include <gtest/gtest.h>

#include "rafthttp/http.hpp"

namespace rafthttp {
namespace {

TEST(Format, IsReadFromTheMark) {
  EXPECT_EQ(markOf(1), "") << "the first raftkv wrote none";
  for (const unsigned format : {1U, 2U, 10U}) {
    const std::string text = markOf(format) + "tea";
    EXPECT_EQ(formatOf(text), format);
    EXPECT_EQ(contentOf(text), "tea");
  }
  for (const char* text : {"", "raftkv", "raftkv.", "raftkv. tea", "+raftkv.2"}) {
    EXPECT_EQ(formatOf(text), 1U) << text;
    EXPECT_EQ(contentOf(text), text);
  }
}

TEST(Format, IsEncodedInTheVersion) {
  struct Row {
    const char* version;
    Formats formats;
  };
  for (const auto& [version, formats] :
       {Row{"3.6.0", {0, 0}}, Row{"3.6.0-rc.1", {0, 0}}, Row{"3.6.0+raftkv", {1, 1}},
        Row{"3.6.0-reads.2+raftkv", {2, 1}}, Row{"3.6.0-reads.11+raftkv.10", {11, 10}}}) {
    EXPECT_EQ(formatsIn(version), formats) << version;
  }
  const Formats ours{.reads = kNewestFormat, .has = 1};
  EXPECT_EQ(formatsIn(withFormats("3.6.0+raftkv", 1)), ours);
  EXPECT_EQ(formatsIn(withFormats("3.6.0", 2)), (Formats{kNewestFormat, 2}));
  // The first raftkv checks for this suffix before it joins a cluster.
  EXPECT_TRUE(withFormats("3.6.0+raftkv", 1).ends_with("+raftkv"));
  EXPECT_FALSE(withFormats("3.6.0+raftkv", 2).ends_with("+raftkv"));
}

// Checks a request from a member of version `theirs` at a member of version `ours`.
Error take(const std::string& ours, const std::string& theirs) {
  return checkClusterCompatibility({.version = ours}, headersOf({.version = theirs}, 1));
}

TEST(Format, RejectsPeersThatCannotReadIt) {
  const std::string first = "3.6.0+raftkv";
  const std::string next = "3.6.0-reads.2+raftkv";
  const std::string risen = "3.6.0-reads.2+raftkv.2";
  const std::string newer = "3.6.0-reads.3+raftkv.3";
  const std::string witness = "3.6.0";
  const auto fit = [](const std::string& one, const std::string& other) {
    EXPECT_EQ(take(one, other), take(other, one)) << one << ", " << other;
    return !take(one, other);
  };
  EXPECT_TRUE(fit(first, next));
  EXPECT_FALSE(fit(first, risen));
  EXPECT_TRUE(fit(next, risen));
  EXPECT_FALSE(fit(risen, newer));
  EXPECT_TRUE(fit(witness, risen)) << "a witness does not decode the application's data";
}

// The first raftkv checks only the version numbers in these two headers.
TEST(Format, NewFormatMakesOldProgramsRejectTheMember) {
  const auto refuses = [](const std::string& version) {
    const auto headers = headersOf({.version = version}, 1);
    return checkVersionCompatibility(headers.find("X-Server-Version")->second,
                                     headers.find("X-Min-Cluster-Version")->second);
  };
  EXPECT_EQ(refuses("3.6.0-reads.2+raftkv"), Error());
  EXPECT_EQ(refuses("3.6.0-reads.2+raftkv.2"), Errc::IncompatibleVersion);
}

TEST(Format, NewerFormatHasADescriptiveError) {
  EXPECT_EQ(newerFormat(3).message(),
            "format 3 is newer than this program, which reads up to 2");
  EXPECT_TRUE(isNewerFormat(newerFormat(3)));
  EXPECT_FALSE(isNewerFormat({}));
  EXPECT_FALSE(isNewerFormat(Errc::IncompatibleVersion));
}

}  // namespace
}  // namespace rafthttp
