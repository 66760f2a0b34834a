---- MODULE FiniteSetsExt ----
\* The operators of the community module of this name that etcd's specification uses.
LOCAL INSTANCE Naturals

Max(S) == CHOOSE x \in S : \A y \in S : x >= y
Min(S) == CHOOSE x \in S : \A y \in S : x <= y
====
