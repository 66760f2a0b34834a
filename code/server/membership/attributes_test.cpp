// Tests the entry with which a member publishes its name and client URLs.
#include "server/membership/attributes.hpp"

#include <gtest/gtest.h>

namespace server {
namespace {

using namespace std::string_literals;

const MemberInfo kWitness = {.id = 0xab, .name = "w", .clientUrls = {"http://w"}};

TEST(Attributes, UseAV2RequestBeforeVersion35) {
  EXPECT_EQ(attributesOf(kWitness, 7, "3.4.23"),
            "\x08\x07\x12\x03PUT\x1a\x18/0/members/ab/attributes"
            "\"&{\"clientURLs\":[\"http://w\"],\"name\":\"w\"}");
}

TEST(Attributes, ReplaceBytesThatJsonCannotHold) {
  EXPECT_EQ(attributesOf({.name = "\370"}, 7, "3.4.23"),
            attributesOf({.name = "\uFFFD"}, 7, "3.4.23"));
}

// The bytes that `publishV3` of etcd 3.6 proposes.
TEST(Attributes, UseAV3RequestFromVersion35) {
  EXPECT_EQ(attributesOf(kWitness, 7, "3.5.0"),
            "\x08\x07\xaa\x51\x12\x08\xab\x01\x12\x0d\x0a\x01w\x12\x08http://w"s);
}

TEST(Attributes, HaveAllAddressesOfAMember) {
  MemberInfo member = kWitness;
  member.clientUrls = {"http://w", "http://v"};
  EXPECT_TRUE(attributesOf(member, 7, "3.5.0")
                  .ends_with("\x0a\x01w\x12\x08http://w\x12\x08http://v"));
}

}  // namespace
}  // namespace server
