------------------------------- MODULE Rounds -------------------------------
(* One node collects updates in synchronous rounds. The network may deliver  *)
(* any update at any time, any number of times or never.                     *)
(* TLC has not checked this module. Spin checks its counterpart, rounds.pml. *)
EXTENDS Naturals, Sequences

CONSTANTS Nodes, LastRound, Quorum,
          Expected     \* for each round, the senders that the topology names
VARIABLES current,     \* the open round
          held,        \* the sequence of updates that it has accepted
          closed       \* the rounds closed since the node started, with their updates
vars == <<current, held, closed>>

Rounds == 1..LastRound
Updates == [sender : Nodes, round : Rounds]
Range(s) == {s[i] : i \in DOMAIN s}

Init == current = 1 /\ held = <<>> /\ closed = <<>>

Receive(u) ==
  /\ u.round = current      \* a late update is rejected, and an early one waits
  /\ u.sender \in Expected[current]
  /\ \A other \in Range(held) : other.sender # u.sender
  /\ held' = Append(held, u)
  /\ UNCHANGED <<current, closed>>

Close ==
  /\ Len(held) >= Quorum
  /\ closed' = Append(closed, [round |-> current, updates |-> held])
  /\ current' = current + 1
  /\ held' = <<>>

(* A message, perhaps an old one, calls the node to round r. *)
CatchUp(r) == r > current /\ current' = r /\ held' = <<>> /\ UNCHANGED closed

Restart == current' = 1 /\ held' = <<>> /\ closed' = <<>>

Next == \/ \E u \in Updates : Receive(u)
        \/ \E r \in Rounds : CatchUp(r)
        \/ Close
        \/ Restart
Spec == Init /\ [][Next]_vars

RoundsIncrease == \A i, j \in DOMAIN closed : i < j => closed[i].round < closed[j].round
OneUpdatePerSender ==
  \A c \in Range(closed) : \A i, j \in DOMAIN c.updates :
    i # j => c.updates[i].sender # c.updates[j].sender
NoStaleUpdate == \A c \in Range(closed) : \A u \in Range(c.updates) : u.round = c.round
OnlyExpectedSenders ==
  \A c \in Range(closed) : \A u \in Range(c.updates) : u.sender \in Expected[c.round]
QuorumToClose == \A c \in Range(closed) : Len(c.updates) >= Quorum
=============================================================================
