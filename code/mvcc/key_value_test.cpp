// Tests that a KeyValue has the protobuf encoding of mvccpb.KeyValue.
#include "mvcc/key_value.hpp"

#include <gtest/gtest.h>

namespace mvcc {
namespace {

TEST(KeyValue, EncodesFieldsInFieldNumberOrder) {
  const KeyValue kv{.key = "hue",
                    .createRevision = 2,
                    .modRevision = 300,
                    .version = 4,
                    .value = "red",
                    .lease = 5};
  EXPECT_EQ(kv.encode(),
            "\x0a\x03hue"
            "\x10\x02"
            "\x18\xac\x02"
            "\x20\x04"
            "\x2a\x03red"
            "\x30\x05");
}

TEST(KeyValue, OmitsZeroAndEmptyFields) {
  EXPECT_EQ(KeyValue{.key = "hue"}.encode(), "\x0a\x03hue") << "a tombstone";
  EXPECT_EQ(KeyValue{}.encode(), "");
}

}  // namespace
}  // namespace mvcc
