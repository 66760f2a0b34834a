---- MODULE Validate ----
\* Runs etcd's Traceetcdraft on the trace in the generated module Recorded, and prints every state
\* that TLC reaches. tlc.py reads that output.
EXTENDS Traceetcdraft, Recorded

\* Replaces TLCGet, because older versions of TLC cannot report their settings. tlc.py passes them.
Settings(name) == [mode |-> "bfs", worker |-> 1]

\* The configuration replaces Server with this constant, which TLC then does not compute again.
ASSUME RecordedNodes = TraceServer

\* Prints a tuple on one line.
Say(tuple) == PrintT(ToString(tuple))

IsReceive == LoglineIsEvents(ReceiveMessageTraceNames)

\* The successful acknowledgements that the node of the current line could receive from the sender.
Acknowledged ==
    {m.mmatchIndex : m \in {m \in DOMAIN messages :
        /\ m.mtype = AppendEntriesResponse
        /\ m.msubtype = "app"
        /\ m.msuccess
        /\ m.mterm = logline.event.msg.term
        /\ m.msource = logline.event.msg.from
        /\ m.mdest = logline.event.msg.to}}

\* An invariant that always holds.
ReportState ==
    Say(<<"state", l,
          {<<i, currentTerm[i], state[i], votedFor[i], Len(log[i]), commitIndex[i], GetConfig(i)>> :
              i \in Server},
          IsReceive => \E m \in DOMAIN messages : LoglineIsReceivedMessage(m),
          IF IsReceive THEN Acknowledged ELSE {}>>)

\* The name of the action of etcdraft that the current step takes for the message m.
ReceiveAction(m) ==
    LET i == m.mdest
        j == m.msource
    IN CASE UpdateTerm(i, j, m) -> "UpdateTerm"
         [] m.mtype = RequestVoteRequest -> "HandleRequestVoteRequest"
         [] m.mtype = AppendEntriesRequest ->
              IF ReturnToFollowerState(i, m) THEN "ReturnToFollowerState"
              ELSE IF ~OneLessMessage(m) THEN
                  IF ConflictAppendEntriesRequest(i, m.mprevLogIndex + 1, m)
                  THEN "ConflictAppendEntriesRequest" ELSE "NoConflictAppendEntriesRequest"
              ELSE IF AppendEntriesAlreadyDone(i, j, m.mprevLogIndex + 1, m)
              THEN "AppendEntriesAlreadyDone" ELSE "RejectAppendEntriesRequest"
         [] OTHER ->
              IF DropStaleResponse(i, j, m) THEN "DropStaleResponse"
              ELSE IF m.mtype = RequestVoteResponse THEN "HandleRequestVoteResponse"
              ELSE "HandleAppendEntriesResponse"

\* The name of the action of etcdraft that the current step takes; empty if the line is skipped.
Action ==
    LET i == logline.event.nid
        Peer(Takes(_)) == \E j \in Server : Takes(j)
    IN IF l \in BootstrapLogIndices THEN "Init"
       ELSE IF IsReceive
       THEN ReceiveAction(CHOOSE m \in DOMAIN messages : LoglineIsReceivedMessage(m) /\ Receive(m))
       ELSE CASE SkipUnusedLogline -> ""
              [] TimeoutIfLogged(i) -> "Timeout"
              [] Peer(LAMBDA j : RequestVoteIfLogged(i, j)) -> "RequestVote"
              [] BecomeLeaderIfLogged(i) -> "BecomeLeader"
              [] ClientRequestIfLogged(i, 0) -> "ClientRequest"
              [] AdvanceCommitIndexIfLogged(i) -> "AdvanceCommitIndex"
              [] AppendEntriesToSelfIfLogged(i) -> "AppendEntriesToSelf"
              [] Peer(LAMBDA j : HeartbeatIfLogged(i, j)) -> "Heartbeat"
              [] LoglineIsEvent("SendAppendEntriesRequest") ->
                   IF logline.event.msg.type = "MsgSnap" THEN "SendSnapshot" ELSE "AppendEntries"
              [] Peer(LAMBDA j : AddNewServerIfLogged(i, j)) -> "AddNewServer"
              [] Peer(LAMBDA j : AddLearnerIfLogged(i, j)) -> "AddLearner"
              [] Peer(LAMBDA j : DeleteServerIfLogged(i, j)) -> "DeleteServer"
              [] ApplySimpleConfChangeIfLogged(i) -> "ApplySimpleConfChange"
              [] ReadyIfLogged(i) -> "Ready"
              [] RestartIfLogged(i) -> "Restart"
              [] StepDownToFollowerIfLogged(i) -> "StepDownToFollower"

\* An action constraint that always holds. It skips the steps that change nothing.
ReportAction == UNCHANGED <<l, vars>> \/ Say(<<"action", l, Action>>)
====
