---- MODULE BagsExt ----
\* The operators of the community module of this name that etcd's specification uses.
LOCAL INSTANCE Bags
LOCAL INSTANCE TLC

BagAdd(B, x) == B (+) SetToBag({x})

\* op takes the result so far and an element, and is applied once for each copy in the bag.
FoldBag(op(_, _), base, B) ==
    LET RECURSIVE fold(_, _)
        fold(result, rest) ==
            IF DOMAIN rest = {} THEN result
            ELSE LET x == CHOOSE y \in DOMAIN rest : TRUE
                 IN fold(TLCEval(op(result, x)), TLCEval(rest (-) SetToBag({x})))
    IN fold(base, B)
====
