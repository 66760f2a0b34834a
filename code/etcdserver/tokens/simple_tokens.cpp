// Keeps the table of simple tokens, and expires the unused ones. Tested by
// etcdserver/tokens/tokens_test.cpp.
#include "etcdserver/tokens/simple_tokens.hpp"

#include <openssl/rand.h>

#include <charconv>
#include <iterator>
#include <utility>

#include "base/check.hpp"

namespace etcdserver {

std::optional<SimpleToken> parseSimpleToken(std::string_view text) {
  const std::size_t dot = text.find('.');
  if (dot == 0 || dot == std::string_view::npos) return std::nullopt;
  SimpleToken token{text.substr(0, dot)};
  const char* const last = text.data() + text.size();
  const auto [end, error] = std::from_chars(text.data() + dot + 1, last, token.index);
  if (error != std::errc() || end != last) return std::nullopt;
  return token;
}

std::string randomTokenLetters() {
  std::string letters;
  while (letters.size() < 16) {
    unsigned char byte = 0;
    const int status = RAND_bytes(&byte, 1);
    RAFT_CHECK(status == 1, "the operating system provides random bytes");
    // Skipping the other bytes keeps all 52 letters equally likely.
    const bool isLetter = (byte >= 'a' && byte <= 'z') || (byte >= 'A' && byte <= 'Z');
    if (isLetter) letters += static_cast<char>(byte);
  }
  return letters;
}

void SimpleTokenTable::add(std::string letters, TokenOwner owner, Millis now) {
  removeExpired(now);
  if (byLetters_.contains(letters)) return;
  byLastUse_.push_back({std::move(letters), std::move(owner), now});
  byLetters_.emplace(byLastUse_.back().letters, std::prev(byLastUse_.end()));
  if (byLastUse_.size() > maxTokens_) removeOldest();
}

const TokenOwner* SimpleTokenTable::use(std::string_view letters, Millis now) {
  removeExpired(now);
  const auto found = byLetters_.find(letters);
  if (found == byLetters_.end()) return nullptr;
  found->second->usedAt = now;
  byLastUse_.splice(byLastUse_.end(), byLastUse_, found->second);
  return &found->second->owner;
}

void SimpleTokenTable::clear() {
  byLetters_.clear();
  byLastUse_.clear();
}

void SimpleTokenTable::removeExpired(Millis now) {
  while (!byLastUse_.empty() && now - byLastUse_.front().usedAt >= ttl_) removeOldest();
}

void SimpleTokenTable::removeOldest() {
  byLetters_.erase(byLastUse_.front().letters);
  byLastUse_.pop_front();
}

}  // namespace etcdserver
