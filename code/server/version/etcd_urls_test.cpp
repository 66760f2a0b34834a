// Tests which peer URLs an etcd member accepts.
#include "server/version/etcd_urls.hpp"

#include <gtest/gtest.h>

namespace server {
namespace {

TEST(EtcdUrls, AHostMayHaveOnlyTheCharactersThatGoAccepts) {
  for (const char* url : {"http://a-b_c.d:1", "https://[::1]:2380", "unix://name:1",
                          "unix:///run/a^b", "unix:peer.sock", "unix://peer.sock"}) {
    EXPECT_TRUE(etcdParsesUrls({url}, {{3, 6}})) << url;
  }
  for (const char* url : {"http://a%zz:1", "http://a^b:1", "http://a|b:1", "http://{a}:1",
                          "http://a\\b:1", "http://[1:2]:1", "unix://a:b", "unix:///%"}) {
    EXPECT_FALSE(etcdParsesUrls({"http://good:1", url}, {{3, 6}})) << url;
  }
}

TEST(EtcdUrls, ASocketNeedsTheFormOfAnAddressBelowClusterVersion36) {
  EXPECT_TRUE(etcdParsesUrls({"unix://name:1"}, {{3, 4}}));
  for (const char* url : {"unix:///run/a", "unix:a", "unix://a", "unix://a:1/b"}) {
    EXPECT_FALSE(etcdParsesUrls({url}, {{3, 5}})) << url;
  }
}

}  // namespace
}  // namespace server
