"""Generates seeded variants of the Predict exercises about the key-value store. Each function is
named after the exercise that it varies."""

from book.grading.inputs.texts import COLOURS, VariantTexts

LEAF_BYTES, ROW_BYTES = 4080, 24  # the space for rows in a page, and a row without its value
ERRORS = {
    "the key is empty": "etcdserverpb::Errc::EmptyKey",
    "the storage quota is exceeded": "etcdserverpb::Errc::NoSpace",
    "the lease does not exist": "etcdserverpb::Errc::LeaseNotFound",
    "the transaction has too many operations": "etcdserverpb::Errc::TooManyOps",
    "the transaction writes a key twice": "etcdserverpb::Errc::DuplicateKey",
    "the request is too large": "etcdserverpb::Errc::RequestTooLarge",
    "the request times out": "base::Errc::DeadlineExceeded",
    "the leader changes during the wait": "base::Errc::TimeoutDueToLeaderFail",
    "the member shuts down": "base::Errc::Stopped",
}


def _write_first(texts: VariantTexts, declaration: str, store: str) -> int:
    """Makes the program start with writes to an unrelated key, and returns their number."""
    count = texts.number(10, 98)
    texts.insert_after(declaration, f'for (int i = 0; i < {count}; ++i) {store}.put("zone", "1");')
    texts.explain(f"Before all of this, the program puts the key ``zone`` {count} times.")
    return count


def vary_what_did_it_say(texts: VariantTexts) -> None:
    texts.shift(
        _write_first(texts, "mvcc::Store store;", "store"),
        "compact(<3>)",
        "revision = <2>; revision <= <7>",
        "from <2> to <7>",
        "revisions <2>, <4>, <5> and <7>",
        "compaction at <3>",
        "revision <3>",
    )
    colours = zip(("blue", "red", "green"), texts.pick(COLOURS, 3))
    texts.replace({f'"{old}"': f'"{new}"' for old, new in colours})
    texts.blanks = r"(?<=: ).+"


def vary_then_or_else(texts: VariantTexts) -> None:
    _write_first(texts, "apply::State state;", "state.kv")
    first, second = texts.pick(COLOURS, 2)
    texts.replace({'"new"': f'"{first}"', '"old"': f'"{second}"'})


def vary_how_many_pages(texts: VariantTexts) -> None:
    size = texts.number(500, 990)
    fitting = LEAF_BYTES // (size + ROW_BYTES)
    files = [
        (1, texts.number(101, 900)),
        (1, texts.number(1100, 3900)),
        (fitting, size),
        (fitting + 1, size),
        (1, texts.number(13, 59) * 1000),
    ]
    texts.main([f"write({keys}, {value});" for keys, value in texts.shuffled(files)])
    texts.blanks = r"\d+$"
    texts.replace(
        {
            "Three rows of 1,024 bytes fit into a leaf, but four do not.": (
                f"A leaf holds {fitting} rows of {size + ROW_BYTES} bytes, but not {fitting + 1}."
            )
        }
    )


def vary_may_it_be_sent_again(texts: VariantTexts) -> None:
    errors = texts.shuffled(list(ERRORS.items()))[:6]
    texts.main([f'print("{label}", {error});' for label, error in errors])
    texts.replace(
        {
            "The errors are an empty key, an exceeded storage quota, an expired request timeout, a "
            "change of leader during the wait, a lease (a timer that deletes keys) that does not "
            "exist, and a member that shuts down.": "Each line starts with the cause of the error."
        }
    )
    texts.blanks = r"(?<=: ).+"


def vary_how_many_calls_start(texts: VariantTexts) -> None:
    unread, calls = texts.number(2, 14), texts.number(4, 14)
    texts.shift(unread - 4, "<4> * kMiB")
    texts.shift(calls - 3, "maxShortCallsPerConnection = <3>", "i < <4>;", "it reads <2> more")


def vary_when_does_it_end(texts: VariantTexts) -> None:
    ttl, longest = texts.number(13, 59), texts.number(601, 900)
    elected = 2 * ttl + 5
    texts.replace(
        {
            "{1, 10}, {2, 10}, {3, 30}, {4, 600}": (
                f"{{1, {ttl}}}, {{2, {ttl}}}, {{3, {elected + 5}}}, {{4, {longest}}}"
            )
        }
    )
    texts.shift(
        elected - 25,
        "second == <25> || second == <400>",
        "at second <25>",
        "at <25> and gets a checkpoint at <325>",
        "it at <400>",
    )
    texts.shift(ttl - 10, "second == <8>)", "second == <12>)", "at second <8>")


def vary_who_hears_what(texts: VariantTexts) -> None:
    texts.shift(
        _write_first(texts, "mvcc::Store kv;", "kv"),
        "compact(<4>)",
        ".startRevision = <3>",
        ".startRevision = <4>",
        "is revision <4>",
        "for revision <3>",
    )


def vary_which_resource_version(texts: VariantTexts) -> None:
    count = texts.number(10, 98)
    texts.insert_after(
        'Storage nodes(etcd, "/registry/minions/");',
        f'for (int i = 0; i < {count}; ++i) (void)nodes.create(std::to_string(i), "ready");',
    )
    texts.explain(f"Before all of this, the program creates {count} other Nodes.")
    texts.shift(
        count,
        ".revision = <4>",
        ".revision = <5>",
        "read at revision <4>",
        "is revision <5>",
        "compaction at <4> keeps revision <4>",
        "compaction at <5>",
    )


def vary_whose_token_is_it(texts: VariantTexts) -> None:
    texts.shift(
        texts.number(1, 99),
        "table(<300>s, 2)",
        "TTL of <300> seconds",
        'use("b", <320>s)',
        'use("a", <320>s)',
        '"cat", <330>s)',
        'use("a", <340>s)',
        '"dan", <350>s)',
        'use("c", <360>s)',
        'use("d", <360>s)',
        "At second <320>",
        "at second <340>",
    )
    names = texts.pick(COLOURS, 4)
    texts.replace({f'"{old}"': f'"{new}"' for old, new in zip(("ann", "bob", "cat", "dan"), names)})


RECIPES = {
    "mvcc/what-did-it-say": vary_what_did_it_say,
    "apply/then-or-else": vary_then_or_else,
    "database-file/how-many-pages": vary_how_many_pages,
    "v3-api/may-it-be-sent-again": vary_may_it_be_sent_again,
    "grpc/how-many-calls-start": vary_how_many_calls_start,
    "leases/when-does-it-end": vary_when_does_it_end,
    "watch/who-hears-what": vary_who_hears_what,
    "kubernetes/which-resource-version": vary_which_resource_version,
    "tokens/whose-token-is-it": vary_whose_token_is_it,
}
