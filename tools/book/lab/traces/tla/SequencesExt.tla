---- MODULE SequencesExt ----
\* The operators of the community module of this name that etcd's specification uses.
LOCAL INSTANCE Naturals
LOCAL INSTANCE Sequences
LOCAL INSTANCE TLC

ToSet(s) == {s[i] : i \in DOMAIN s}

IsPrefix(s, t) == Len(s) <= Len(t) /\ s = SubSeq(t, 1, Len(s))

\* The index of the first element that passes the test, or 0.
SelectInSeq(s, Test(_)) ==
    IF \E i \in 1..Len(s) : Test(s[i])
    THEN CHOOSE i \in 1..Len(s) : Test(s[i]) /\ \A j \in 1..(i - 1) : ~Test(s[j])
    ELSE 0

\* The index in s of the last element in from..to that passes the test, or 0.
SelectLastInSubSeq(s, from, to, Test(_)) ==
    LET search[i \in Nat] == IF i < from THEN 0 ELSE IF Test(s[i]) THEN i ELSE search[i - 1]
    IN search[to]

\* op takes an element and the result so far.
FoldSeq(op(_, _), base, s) ==
    LET upTo[i \in 0..Len(s)] == IF i = 0 THEN base ELSE TLCEval(op(s[i], upTo[i - 1]))
    IN upTo[Len(s)]
====
