---- MODULE Json ----
\* Traceetcdraft needs this name. The configuration replaces its only caller, OriginTraceLog, with
\* the generated module Recorded.
ndJsonDeserialize(file) == <<>>
====
