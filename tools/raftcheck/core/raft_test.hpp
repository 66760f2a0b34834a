// A Raft for testing raftcheck, with switches for correct designs and for mistakes.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/random.hpp"
#include "base/text.hpp"
#include "raftcheck/core/in_process_test.hpp"
#include "raftcheck/core/json.hpp"
#include "raftcheck/core/mistakes_test.hpp"

namespace raftcheck::test {

/// One life of one node.
class TestRaft {
 public:
  TestRaft(const Design& design, Mistake mistake) : design_(design), mistake_(mistake) {}

  /// Processes one input line.
  void step(std::string_view line, Lines& out) {
    out_ = &out;
    document_.parse(line);
    const Json root = document_.root();
    const Json body = root["body"];
    const std::string_view from = *root["src"].string();
    const std::string_view type =
        *body[body["kind"].isAbsent() ? "type" : "kind"].string();
    realNow_ = number(root["now"]);
    if (!design_.countsTicks) now_ = realNow_;
    if (type == "init") {
      onInit(body);
    } else if (type == "tick") {
      onTick();
    } else if (from[0] == 'c') {
      onRequest(from, type, body);
    } else {
      onMessage(from[1] - '0', type, body);
    }
    finishStep(type == "init" || type == "tick");
  }

 private:
  using Int = std::int64_t;
  using Json = core::Json;
  using enum Mistake;
  enum Role { Follower, PreCandidate, Candidate, Leader };
  enum Kind { NoOp, Read, Write, Cas };
  // A result is a value that was read, or one of these.
  enum Result : Int { Ok = -1, NoKey = -20, Mismatch = -22 };

  struct Entry {
    Int term = 0, kind = NoOp, client = 0, id = 0, key = 0, value = 0, from = 0;
  };
  struct Peer {
    Int next = 1, match = 0, round = 0, snapshot = 0;
  };
  struct PendingRead {
    Entry request;
    Int index, round;
  };

  static Int number(const Json& json) { return json.integer().value_or(0); }

  static std::string field(std::string_view name, Int value) {
    return base::text(",\"", name, "\":", value);
  }
  static std::string list(const std::vector<Int>& numbers) {
    std::string out = "[";
    for (const Int one : numbers) {
      if (out.size() > 1) out += ',';
      base::appendNumber(out, one);
    }
    return out + "]";
  }
  static std::vector<Int> numbers(const Json& json) {
    std::vector<Int> found;
    for (const Json& one : json.elements()) found.push_back(number(one));
    return found;
  }
  static std::string encode(const Entry& e) {
    return list({e.term, e.kind, e.client, e.id, e.key, e.value, e.from});
  }
  static Entry decode(const Json& json) {
    const std::vector<Int> n = numbers(json);
    return {n[0], n[1], n[2], n[3], n[4], n[5], n[6]};
  }

  bool has(Mistake mistake) const { return mistake_ == mistake; }
  Int last() const { return base_ + std::ssize(log_); }
  Entry& at(Int index) { return log_[static_cast<std::size_t>(index - base_ - 1)]; }
  Int termAt(Int index) {
    return index <= base_ ? baseTerm_ : index > last() ? -1 : at(index).term;
  }
  Peer& peer(int node) { return peers_[static_cast<std::size_t>(node)]; }
  int majority() const { return size_ / 2 + 1; }

  // Output.

  std::string line(std::string_view dest, const std::string& body) const {
    return base::text(R"({"src":"n)", self_, R"(","dest":")", dest,
                      R"(","body":{"type":)", body, "}}");
  }
  void store(const std::string& key, const std::string& value) {
    out_->push_back(line("tester", R"("store","key":")" + key + R"(","value":)" + value));
    isDirty_ = true;
  }
  void send(int to, const std::string& type, const std::string& fields, Int term = -1) {
    outbox_.push_back(line(base::text("n", to),
                           (design_.opaque ? R"("raft","kind":")" : "\"") + type + "\"" +
                               field("term", term < 0 ? term_ : term) + fields));
  }
  void broadcast(const std::string& type, const std::string& fields, Int term) {
    for (int node = 0; node < size_; ++node) {
      if (node != self_) send(node, type, fields, term);
    }
  }
  void answer(const Entry& request, Int result) {
    const std::string body =
        result < Ok             ? "\"error\"" + field("code", -result)
        : request.kind == Read  ? "\"read_ok\"" + field("value", std::max<Int>(result, 0))
        : request.kind == Write ? "\"write_ok\""
                                : "\"cas_ok\"";
    outbox_.push_back(
        line(base::text("c", request.client), body + field("in_reply_to", request.id)));
  }

  void finishStep(bool mayFlush) {
    if (mayFlush || !design_.defers) {
      const auto sync = [&] {
        if (std::exchange(isDirty_, false)) out_->push_back(line("tester", "\"sync\""));
      };
      if (!has(RepliesBeforeSync)) sync();
      for (std::string& one : outbox_) out_->push_back(std::move(one));
      outbox_.clear();
      sync();
    }
    const bool isWaiting = isDirty_ || !outbox_.empty();
    const Int wake = isWaiting                  ? realNow_
                     : design_.pollInterval > 0 ? nextPoll_
                                                : deadline_;
    std::string body = "\"done\"" + field("wake", wake);
    if (design_.reports && (base_ == 0 || design_.reportsCompacted) && !isWaiting) {
      std::vector<Int> terms;
      for (const Entry& entry : log_) terms.push_back(entry.term);
      body += R"(,"state":{"role":")";
      body += role_ == Leader ? "leader" : role_ == Candidate ? "candidate" : "follower";
      body += "\"" + field("term", term_) + field("commit", commit_) + R"(,"log":)" +
              list(terms) + (base_ > 0 ? field("compacted", base_) : "") + "}";
    }
    out_->push_back(line("tester", body));
  }

  // Durable state.

  void saveBallot() {
    store("ballot", list({has(UnsavedTerm) ? 0 : term_, has(UnsavedVote) ? -1 : vote_}));
  }
  void saveEntry(Int index) { store(base::text(index), encode(at(index))); }

  std::string encodeSnapshot() const {
    std::vector<Int> data;
    for (const auto& [key, value] : data_) data.insert(data.end(), {key, value});
    std::vector<Int> sessions;
    for (const auto& [client, latest] : sessions_) {
      if (!has(SnapshotLacksSessions))
        sessions.insert(sessions.end(), {client, latest.first, latest.second});
    }
    return "[" + list({base_, baseTerm_}) + "," + list(data) + "," + list(sessions) + "]";
  }

  void loadSnapshot(const Json& json) {
    const std::vector<Json> parts = json.elements();
    applied_ = commit_ = base_ = numbers(parts[0])[0];
    baseTerm_ = numbers(parts[0])[1];
    data_.clear();
    sessions_.clear();
    const std::vector<Int> data = numbers(parts[1]);
    for (std::size_t i = 0; i < data.size(); i += 2) data_[data[i]] = data[i + 1];
    const std::vector<Int> rows = numbers(parts[2]);
    for (std::size_t i = 0; i < rows.size(); i += 3)
      sessions_[rows[i]] = {rows[i + 1], rows[i + 2]};
    snapshot_ = json.text();
  }

  void discardUpTo(Int index) {
    index = std::clamp(index, base_, last());
    for (Int i = base_ + 1; i <= index && !has(NeverDeletesRecords); ++i)
      store(base::text(i), "null");
    log_.erase(log_.begin(), log_.begin() + (index - base_));
  }

  void onInit(const Json& body) {
    self_ = (*body["node_id"].string())[1] - '0';
    size_ = static_cast<int>(body["node_ids"].elements().size());
    random_ = base::Random(static_cast<std::uint64_t>(number(body["seed"])));
    const Json records = body["records"];
    if (!records["ballot"].isAbsent()) {
      term_ = numbers(records["ballot"])[0];
      vote_ = numbers(records["ballot"])[1];
    }
    if (!records["snapshot"].isAbsent()) loadSnapshot(records["snapshot"]);
    if (has(SessionsLostAtRestart)) sessions_.clear();
    if (!has(PromiseForgottenAtRestart)) heard_ = now_;
    for (Json one; !(one = records[base::text(last() + 1)]).isAbsent();)
      log_.push_back(decode(one));
    const Features& features = design_.features;
    std::string names = "\"test\"";
    if (features.persistence) names += R"(,"persistence")";
    if (features.exactlyOnce) names += R"(,"exactly-once")";
    if (features.snapshots) names += R"(,"snapshots")";
    if (features.reset) names += R"(,"reset")";
    out_->push_back(
        line("tester", R"("init_ok","in_reply_to":1,"features":[)" + names + "]"));
    nextPoll_ = realNow_ + design_.pollInterval;
    restartTimer();
    if (design_.eager && self_ == 0) campaign(design_.preVote);
  }

  // Elections.

  void restartTimer() {
    const auto spread =
        static_cast<std::uint32_t>(has(FixedTimeout) ? 0 : design_.spread);
    deadline_ = now_ + design_.timeout + random_.below(spread);
  }

  void onTick() {
    if (realNow_ >= nextPoll_) {
      nextPoll_ = realNow_ + design_.pollInterval;
      if (design_.countsTicks) now_ += design_.pollInterval;
    }
    if (now_ < deadline_) return;
    if (role_ != Leader) return campaign(design_.preVote);
    deadline_ = now_ + design_.heartbeat;
    replicate(design_.emptyHeartbeats);
  }

  void campaign(bool isPreVote) {
    role_ = isPreVote ? PreCandidate : Candidate;
    leader_ = -1;
    restartTimer();
    if (!has(KeepsOldVotes)) voters_ = 0;
    votes_ = 0;
    if (!isPreVote) {
      ++term_;
      vote_ = has(UnsavedOwnVote) ? -1 : self_;
      saveBallot();
      vote_ = self_;
    }
    broadcast(isPreVote ? "prevote" : "vote",
              field("last", last()) + field("last_term", termAt(last())),
              isPreVote ? term_ + 1 : term_);
    countVote(self_);
  }

  void countVote(int from) {
    voters_ |= 1U << static_cast<unsigned>(from);
    const int count = has(CountsRepeatedVotes) ? ++votes_ : std::popcount(voters_);
    if (count < (has(TwoVotesWin) ? 2 : majority())) return;
    if (role_ == PreCandidate) return campaign(false);
    role_ = Leader;
    leader_ = self_;
    voters_ = 0;
    for (Peer& one : peers_) one = {last() + 1, has(KeepsOldMatches) ? one.match : 0, 0};
    deadline_ = now_ + design_.heartbeat;
    if (design_.noOp) append({});
    replicate(false);
    advanceCommit();
  }

  void follow(Int term) {
    if (role_ == Leader) restartTimer();
    role_ = Follower;
    reads_.clear();
    if (has(RefusesPending)) {
      for (const auto& [index, request] : std::exchange(waiting_, {}))
        answer(request, -11);
    }
    if (term == term_ && !has(VoteClearedInTerm)) return;
    term_ = term;
    leader_ = -1;
    if (!has(NeverClearsVote)) vote_ = -1;
    saveBallot();
  }

  bool isUpToDate(const Json& request) {
    const Int index = number(request["last"]);
    const Int term = number(request["last_term"]);
    if (has(VotesForAnyLog)) return true;
    if (has(VoterForgetsSnapshotTerm) && log_.empty()) return term > 0 || base_ == 0;
    if (has(VotesByLength)) return index >= last();
    if (has(VotesByLastTerm)) return term >= termAt(last());
    if (has(VotesByTermOrLength)) return term > termAt(last()) || index >= last();
    return std::pair(term, index) >= std::pair(termAt(last()), last());
  }

  void onMessage(int from, std::string_view type, const Json& body) {
    const Int term = number(body["term"]);
    const bool isOk = number(body["ok"]) != 0;
    if (type == "forward") return propose(decode(body["request"]), false);
    if (type == "prevote") {
      const bool hasLeader =
          role_ == Leader || (leader_ >= 0 && now_ < heard_ + design_.timeout);
      const bool grants = !hasLeader && term > term_ && isUpToDate(body);
      return send(from, "prevoted", field("ok", grants), grants ? term : term_);
    }
    if (type == "prevoted" && isOk) {
      if (role_ == PreCandidate && term == term_ + 1) countVote(from);
      return;
    }
    const bool hasPromised = design_.lease && now_ < heard_ + design_.timeout;
    if (type == "vote" && hasPromised && !has(LeaseWithoutPromise)) return;
    const bool isNewTerm = term > term_;
    if (term > term_ && has(LeaderIgnoresNewTerm) && role_ == Leader) term_ = term;
    if (term > term_) follow(term);
    if (type == "vote") {
      const bool isFree =
          vote_ < 0 || vote_ == from || (has(VotesTwice) && vote_ != self_);
      const bool grants = term == term_ && isFree && isUpToDate(body);
      if (grants) {
        vote_ = from;
        if (isNewTerm || !has(VoteSavedOnlyWithTerm)) saveBallot();
        restartTimer();
      }
      send(from, "voted", field("ok", grants));
    } else if (type == "voted") {
      if (role_ == Candidate && isOk && (term == term_ || has(CountsStaleVotes)))
        countVote(from);
    } else if (type == "appended") {
      if (role_ == Leader && (term == term_ || has(StaleAppendReplies)))
        onAppended(from, isOk, body);
    } else if (type != "prevoted") {
      if (term < term_ && !has(AcceptsStaleLeader))
        return send(from, "appended", field("ok", 0));
      follow(term_);
      leader_ = from;
      heard_ = now_;
      restartTimer();
      const std::optional<Int> match =
          type == "append" ? onAppend(body) : onSnapshot(body);
      const Int earlier = number(body["prev"]) - 1;
      const Int hint = design_.backsUpByOne ? earlier : std::min(last(), earlier);
      send(from, "appended",
           field("ok", match.has_value()) + field("index", match.value_or(hint)) +
               field("round", number(body["round"])));
    }
  }

  // Replication.

  void append(Entry entry) {
    entry.term = term_;
    log_.push_back(entry);
    if (!has(UnsavedLeaderEntry)) saveEntry(last());
  }

  void replicate(bool isEmpty) {
    for (int node = 0; node < size_; ++node) {
      if (node != self_) sendAppend(node, isEmpty);
    }
  }

  static Int nameOf(const PendingRead& read) {
    return 10'000 * read.request.client + read.request.id;
  }

  // Returns the number that a follower copies into its reply.
  Int stamp() const {
    if (has(ReadNamedByClient)) return reads_.empty() ? 0 : nameOf(reads_.back());
    return design_.lease ? now_ : round_;
  }

  // Returns the round of reads, or the start of the lease, that a reply confirms.
  Int confirmedBy(Int copied) const {
    if (has(CountsOldHeartbeats) || has(LeaseStartsAtReply)) return stamp();
    if (!has(ReadNamedByClient)) return copied;
    const auto read = std::ranges::find(reads_, copied, nameOf);
    return read == reads_.end() ? 0 : read->round;
  }

  bool holdsLease() const {
    const Int length = has(LeaseTooLong) ? design_.timeout * 6 / 5 : design_.timeout;
    const auto promises = std::ranges::count_if(peers_, [&](const Peer& one) {
      return one.round > 0 && now_ < one.round + length;
    });
    return design_.lease && promises + 1 >= (has(LeaseFromOneFollower) ? 2 : majority());
  }

  void sendAppend(int to, bool isEmpty) {
    const Int previous = std::min(peer(to).next - 1, last());
    if (previous < base_ && !has(NeverSendsSnapshots)) {
      const bool wasSent = std::exchange(peer(to).snapshot, base_) == base_;
      if (!wasSent || !has(SendsSnapshotOnce))
        return send(to, "snapshot", R"(,"data":)" + snapshot_ + field("round", stamp()));
    }
    const Int first = std::max(previous, base_) + 1;
    std::string entries;
    for (Int i = first; i <= last() && i < first + design_.maxBatch && !isEmpty; ++i) {
      entries += (entries.empty() ? "" : ",") + encode(at(i));
    }
    send(to, "append",
         field("prev", first - 1) + field("prev_term", termAt(first - 1)) +
             field("commit", commit_) + field("round", stamp()) + R"(,"entries":[)" +
             entries + "]");
  }

  void truncate(Int length) {
    for (; last() > std::max(length, base_); log_.pop_back()) {
      if (!has(UnsavedTruncation)) store(base::text(last()), "null");
    }
  }

  std::optional<Int> onAppend(const Json& body) {
    Int index = number(body["prev"]);
    const std::vector<Json> entries = body["entries"].elements();
    const bool matches = index <= base_ || termAt(index) == number(body["prev_term"]) ||
                         (has(IgnoresPreviousTerm) && index <= last());
    const bool isUnchecked = has(UncheckedHeartbeats) && entries.empty();
    if (!matches && !isUnchecked) return std::nullopt;
    if (has(AppendsBehindSnapshot) && index == 0) index = base_;
    const bool wasDirty = isDirty_;
    const Int oldLast = last();
    if (has(AlwaysTruncates)) truncate(index);
    for (const Json& json : entries) {
      const Entry entry = decode(json);
      if (++index <= base_ || termAt(index) == entry.term) continue;
      if (index <= last() && has(KeepsConflicts)) continue;
      if (index <= last() && (has(KeepsTailAfterConflict) || has(UnsavedReplacement))) {
        if (has(UnsavedReplacement)) log_.resize(static_cast<std::size_t>(index - base_));
        at(index) = entry;
      } else {
        truncate(index - 1);
        log_.push_back(entry);
      }
      if (index > oldLast || !has(UnsavedReplacement)) saveEntry(index);
    }
    if (has(UnsyncedEntries)) isDirty_ = wasDirty;
    index = std::min(index, last());
    commit_ = std::max(
        commit_, std::min(number(body["commit"]), has(CommitsToOwnEnd) ? last() : index));
    apply();
    return has(AcknowledgesOwnEnd) ? last() : index;
  }

  Int onSnapshot(const Json& body) {
    const std::vector<Int> position = numbers(body["data"].elements()[0]);
    if (position[0] <= commit_ && !has(InstallsOldSnapshots)) return position[0];
    const bool matches = termAt(position[0]) == position[1];
    if (position[0] <= base_ || !matches || has(SnapshotErasesLog)) truncate(base_);
    discardUpTo(position[0]);
    loadSnapshot(body["data"]);
    if (!has(UnsavedSnapshot)) store("snapshot", snapshot_);
    return position[0];
  }

  void onAppended(int from, bool isOk, const Json& body) {
    Peer& one = peer(from);
    // The rejection of an append from an earlier term says nothing about this term.
    if (body["index"].isAbsent()) return;
    const Int index = has(MatchesLeadersEnd) && isOk ? last() : number(body["index"]);
    one.round = std::max(one.round, confirmedBy(number(body["round"])));
    if (!isOk && (design_.backsUpByOne || has(RetriesSameAppend))) {
      if (!has(RetriesSameAppend)) one.next = std::max(index, one.match) + 1;
      return sendAppend(from, false);
    }
    const Int next = one.next;
    if (isOk) {
      one.match = std::max(one.match, index);
      one.next = std::max(next, one.match + 1);
    } else if (!has(NeverBacksUp)) {
      one.next = std::clamp<Int>(index + 1, 1, next);
    }
    advanceCommit();
    const bool isBehind = one.next <= last() && !design_.lazy;
    const bool isIdle = design_.emptyHeartbeats && index + 1 == next;
    if (isBehind && (one.next != next || isIdle)) sendAppend(from, false);
  }

  void advanceCommit() {
    for (Int index = last(); index > commit_; --index) {
      if (termAt(index) != term_ && !has(CommitsOldTerms)) break;
      int copies = 1;
      for (int node = 0; node < size_; ++node)
        copies += node != self_ && peer(node).match >= index;
      if (copies >= (has(TwoCopiesCommit) ? 2 : has(NeedsAllCopies) ? size_ : majority()))
        commit_ = index;
    }
    apply();
    std::erase_if(reads_, [&](const PendingRead& read) {
      int copies = 1;
      for (int node = 0; node < size_; ++node)
        copies += node != self_ && peer(node).round >= read.round;
      if (copies < majority() || applied_ < read.index) return false;
      answer(read.request, execute(read.request));
      return true;
    });
  }

  // Clients.

  void onRequest(std::string_view client, std::string_view type, const Json& body) {
    const Kind kind = type == "read" ? Read : type == "write" ? Write : Cas;
    propose({0, kind, std::stoll(std::string(client.substr(1))), number(body["msg_id"]),
             number(body["key"]), number(body[kind == Cas ? "to" : "value"]),
             number(body["from"])},
            design_.forwards);
  }

  void propose(Entry request, bool mayForward) {
    if (role_ != Leader && mayForward && leader_ >= 0) {
      return send(leader_, "forward", R"(,"request":)" + encode(request));
    }
    if (role_ != Leader || has(RefusesEverything)) return answer(request, -11);
    const bool isLocal = has(LocalReads) || (holdsLease() && termAt(commit_) == term_);
    if (request.kind == Read && isLocal) return answer(request, execute(request));
    if (request.kind == Read && design_.readIndex) {
      const bool isCurrent = termAt(commit_) == term_ || has(ReadsBeforeOwnCommit);
      reads_.push_back({request, isCurrent ? commit_ : last(), ++round_});
      replicate(true);
      return advanceCommit();
    }
    if (has(DeduplicatesOnArrival) && sessions_[request.client].first >= request.id)
      return;
    if (request.kind == Cas && has(ComparesOnArrival)) {
      const auto found = data_.find(request.key);
      if (found != data_.end() && found->second == request.from) request.from = -1;
    }
    append(request);
    waiting_[last()] = request;
    if (request.kind == Write && has(AnswersBeforeCommit)) answer(request, Ok);
    if (!design_.lazy) replicate(false);
    advanceCommit();
  }

  Int execute(const Entry& entry) {
    const auto found = data_.find(entry.key);
    if (entry.kind != Write && found == data_.end()) return NoKey;
    if (entry.kind == Read) return found->second;
    if (entry.kind == Cas && entry.from >= 0 && found->second != entry.from)
      return Mismatch;
    data_[entry.key] = entry.value;
    return Ok;
  }

  // Returns the entry's result, unless its client has moved on to a later request.
  std::optional<Int> executeOnce(const Entry& entry) {
    if (entry.kind == NoOp) return std::nullopt;
    if (!design_.features.exactlyOnce || has(NoDeduplication)) return execute(entry);
    if (has(SessionsOnlyAtLeader) && role_ != Leader) return execute(entry);
    auto& [id, result] = sessions_[entry.client];
    if (entry.id < id && !has(DeduplicatesOnlyLatest) && !has(DeduplicatesOnArrival)) {
      return std::nullopt;
    }
    const bool isRepeated = entry.id == id && !has(DeduplicatesOnArrival);
    if (!isRepeated || (has(RecomputesResults) && entry.kind == Cas))
      result = execute(entry);
    id = entry.id;
    return result;
  }

  void apply() {
    while (applied_ < std::min(commit_, last())) {
      const Entry entry = at(++applied_);
      const std::optional<Int> result = executeOnce(entry);
      const auto waiter = waiting_.extract(applied_);
      if (!waiter) continue;
      const Entry& request = waiter.mapped();
      if (has(AnswersByIndex) && request.kind == Write) {
        answer(request, Ok);
      } else if (result && request.client == entry.client && request.id == entry.id) {
        answer(request, *result);
      }
    }
    if (!design_.features.snapshots || applied_ - base_ < design_.maxLogEntries) return;
    baseTerm_ = termAt(applied_);
    discardUpTo(applied_);
    base_ = applied_;
    snapshot_ = encodeSnapshot();
    if (has(LogSyncedBeforeSnapshot)) out_->push_back(line("tester", "\"sync\""));
    if (!has(UnsavedOwnSnapshot)) store("snapshot", snapshot_);
  }

  Design design_;
  Mistake mistake_;
  core::JsonDocument document_;
  Lines* out_ = nullptr;
  std::vector<std::string> outbox_;
  bool isDirty_ = false;
  base::Random random_{0};
  int self_ = 0, size_ = 0, leader_ = -1, votes_ = 0;
  Int realNow_ = 0, now_ = 0, deadline_ = 0, nextPoll_ = 0, heard_ = 0;
  Role role_ = Follower;
  unsigned voters_ = 0;
  Int term_ = 0, vote_ = -1, base_ = 0, baseTerm_ = 0, commit_ = 0, applied_ = 0,
      round_ = 0;
  std::vector<Entry> log_;
  std::string snapshot_;
  std::array<Peer, kMaxNodes> peers_;
  std::map<Int, Int> data_;
  std::map<Int, std::pair<Int, Int>> sessions_;  // Each client's last request and result.
  std::map<Int, Entry> waiting_;
  std::vector<PendingRead> reads_;
};

/// Returns what starts the nodes of a cluster of test Rafts.
inline Starter raftStarter(const Design& design, Mistake mistake = Mistake::None) {
  return [=](bool /*isReset*/) {
    return [raft = std::make_shared<TestRaft>(design, mistake)](
               std::string_view line, Lines& out) { raft->step(line, out); };
  };
}

/// Correct designs that differ in everything that the protocol leaves open.
inline const std::array kDesigns = {
    Design{},
    Design{.name = "etcd-like",
           .noOp = true,
           .forwards = true,
           .preVote = true,
           .maxBatch = 8},
    Design{.name = "no features", .features = {}, .reports = false, .forwards = true},
    Design{.name = "persistence only",
           .features = {.persistence = true, .reset = true},
           .noOp = true,
           .forwards = true,
           .readIndex = true,
           .emptyHeartbeats = true},
    Design{.name = "snapshots", .features = {true, true, true, true}, .noOp = true},
    Design{.name = "counts ticks",
           .preVote = true,
           .opaque = true,
           .countsTicks = true,
           .pollInterval = 100,
           .timeout = 1000,
           .spread = 1000,
           .heartbeat = 100},
    Design{.name = "lazy snapshots",
           .features = {true, true, true, true},
           .reportsCompacted = false,
           .forwards = true,
           .lazy = true,
           .heartbeat = 120,
           .maxLogEntries = 20},
    Design{.name = "polls, lazy", .lazy = true, .pollInterval = 10, .maxBatch = 1},
    Design{.name = "fast", .defers = true, .timeout = 50, .spread = 20, .heartbeat = 15},
    Design{.name = "slow", .timeout = 4000, .spread = 1000, .heartbeat = 200},
    Design{.name = "eager, wide",
           .reports = false,
           .opaque = true,
           .eager = true,
           .timeout = 50,
           .spread = 4950,
           .heartbeat = 40},
    Design{.name = "lease reads", .lease = true},
    Design{.name = "ReadIndex, backs up by one",
           .noOp = true,
           .readIndex = true,
           .backsUpByOne = true},
};

}  // namespace raftcheck::test
