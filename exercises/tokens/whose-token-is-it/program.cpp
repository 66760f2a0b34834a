// Prints the same in every run.
#include <cstdio>

#include "etcdserver/tokens/simple_tokens.hpp"

using namespace std::chrono_literals;

etcdserver::SimpleTokenTable table(300s, 2);

void add(const char* letters, const char* user, std::chrono::seconds now) {
  table.add(letters, {user, "hash"}, now);
}

void use(const char* letters, std::chrono::seconds now) {
  const etcdserver::TokenOwner* owner = table.use(letters, now);
  std::printf("%s: %s\n", letters, owner ? owner->username.c_str() : "invalid");
}

int main() {
  add("a", "ann", 0s);
  add("b", "bob", 20s);
  use("a", 200s);
  use("b", 320s);
  use("a", 320s);
  add("c", "cat", 330s);
  use("a", 340s);
  add("d", "dan", 350s);
  use("c", 360s);
  use("d", 360s);
}
