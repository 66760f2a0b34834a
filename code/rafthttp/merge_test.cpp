#include "rafthttp/merge.hpp"

#include <gtest/gtest.h>

namespace rafthttp {
namespace {

TEST(Merge, SplitReturnsBothParts) {
  for (const Halves halves : {Halves{"members", "state"}, Halves{"members", ""},
                              Halves{"", "state"}, Halves{"", ""}}) {
    const std::string data = merge(halves);
    EXPECT_EQ(split(data).members, halves.members);
    EXPECT_EQ(split(data).state, halves.state);
  }
}

// A state without a membership may begin with zeros, as etcd's does, or with text.
TEST(Merge, TreatsDataWithoutAValidFrameAsState) {
  for (const std::string& data :
       {std::string(8, '\xff'), std::string(20, '\0'), std::string("\0\0\0\0\0\0\0\5", 8),
        std::string(7, '\0'), std::string("a state of words")}) {
    EXPECT_EQ(split(data).members, "");
    EXPECT_EQ(split(data).state, data);
  }
}

}  // namespace
}  // namespace rafthttp
