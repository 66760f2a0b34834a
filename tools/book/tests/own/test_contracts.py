"""Tests the list of functions whose signature or contract the book has changed."""

import pytest

from book.own import contracts

HEADER, SOURCE = "code/kv/api.hpp", "code/kv/api.cpp"
TREE = {
    HEADER: """namespace kv {

/// Returns Dropped if the write
/// is in no log.
template <class T = int>
[[nodiscard]] std::function<void(int)> submit(T write, int tries = 1);

class Store {
 public:
  Store() : size_(0) {}
  /// Returns the key's value.
  Value get(Key key) const;
  Value get(int index) const;
  bool operator==(const Store& other) const;  ///< Compares the keys.

 private:
  std::function<void(int)> onPut_;
  int size_ RAFT_GUARDED_BY(lock_) = sizeOf(1);
};

}  // namespace kv
""",
    SOURCE: """namespace kv {
namespace {

// Returns the first word.
[[nodiscard]] Key keyOf(Text text) {
  return first(text);
}

}  // namespace

// Uses binary search.
Value Store::get(Key key) const {
  return search(key);
}

}  // namespace kv
""",
}


def changes(old, new):
    assert any(old in text for text in TREE.values())
    return list(contracts.changes(TREE, {k: v.replace(old, new) for k, v in TREE.items()}))


@pytest.mark.parametrize(
    "old, new, expected",
    [
        ("Returns Dropped", "Returns Timeout", "contract kv::submit"),
        ("the key's value", "a copy", "contract kv::Store::get"),
        ("Compares the keys", "Compares all", "contract kv::Store::operator=="),
        ("first word", "last word", "contract kv::keyOf"),
        ("tries = 1", "tries = 2", "signature kv::submit"),
        ("Key keyOf", "Name keyOf", "signature kv::keyOf"),
        ("Store& other", "Store* other", "signature kv::Store::operator=="),
        ("  Value get(int index) const;\n", "", "signature kv::Store::get"),
        ("keyOf", "nameOf", "removed kv::keyOf"),
        ("write\n/// is", "write is", ""),
        ("T write, ", "\n    T write,\n    ", ""),
        ("binary search", "a hash table", ""),
        ("search(key)", "lookUp(key)", ""),
        ("size_(0)", "size_(1)", ""),
        ("void(int)> onPut_", "void(long)> onPut_", ""),
        ("BY(lock_) = sizeOf(1)", "BY(mutex_) = sizeOf(2)", ""),
        (" private:", "  Value get(char tag) const;\n private:", ""),
    ],
)
def test_only_a_changed_declaration_or_its_comment_is_listed(old, new, expected):
    assert ", ".join(f"{one.kind} {one.name}" for one in changes(old, new)) == expected


def test_a_changed_signature_has_the_old_and_the_new_declaration():
    (change,) = changes("get(Key key)", "get(Key key, Revision at)")
    assert (change.path, change.removed, change.added) == (
        HEADER,
        ["Value get(Key key) const"],
        ["Value get(Key key, Revision at) const"],
    )


def test_a_signature_omits_a_leading_attribute():
    assert changes("Text text", "Line text")[0].added == ["Key keyOf(Line text)"]


def test_a_function_that_only_moves_to_another_file_is_not_listed():
    assert not list(
        contracts.changes(TREE, {"code/kv/new.hpp": TREE[HEADER], SOURCE: TREE[SOURCE]})
    )
