---- MODULE IOUtils ----
\* Traceetcdraft reads the options JSON and MAX_TRACE from the environment. We set neither, so
\* atoi is never evaluated.
IOEnv == [NOTHING |-> ""]
atoi(text) == CHOOSE n \in {} : TRUE
====
