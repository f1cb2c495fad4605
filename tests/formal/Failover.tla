------------------------------ MODULE Failover ------------------------------
(* Backup roots in a run with secure rounds. A state of the root is its      *)
(* history: a sequence of <<term, round>>. Restarts are only in Promela.     *)
(* TLC has not checked this module. Spin checks failover.pml.                *)
EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS Hosts, Candidates, Terms, Owner
VARIABLES term, confirmed, held,   \* by host
          votes,                   \* by term: who has promised it
          acks,                    \* <<host, state>>
          summed                   \* <<term, round>>
vars == <<term, confirmed, held, votes, acks, summed>>

Majority(S) == 2 * Cardinality(S) > Cardinality(Hosts)
TermOf(s) == IF s = <<>> THEN 0 ELSE s[Len(s)][1]
RoundOf(s) == IF s = <<>> THEN 0 ELSE s[Len(s)][2]
AtMost(s, u) == TermOf(s) < TermOf(u) \/ (TermOf(s) = TermOf(u) /\ RoundOf(s) <= RoundOf(u))
Continues(u, s) == Len(s) <= Len(u) /\ SubSeq(u, 1, Len(s)) = s
Agreed == {s \in {a[2] : a \in acks} : Majority({h \in Hosts : <<h, s>> \in acks})}
State(t) == held[Owner[t]]
Leads(t) == term[Owner[t]] = t /\ TermOf(State(t)) = t

Init == /\ term = [h \in Hosts |-> 0] /\ votes = [t \in Terms |-> {}]
        /\ confirmed = [h \in Hosts |-> <<>>] /\ held = confirmed
        /\ acks = {} /\ summed = {}

Promise(h, t) ==
  /\ term[h] < t /\ (h = Owner[t] \/ term[Owner[t]] >= t)
  /\ term' = [term EXCEPT ![h] = t]
  /\ votes' = [votes EXCEPT ![t] = IF AtMost(confirmed[h], State(t)) THEN @ \cup {h} ELSE @]
  /\ UNCHANGED <<confirmed, held, acks, summed>>

Lead(t) ==
  /\ term[Owner[t]] = t /\ ~Leads(t) /\ Majority(votes[t])
  /\ held' = [held EXCEPT ![Owner[t]] = Append(@, <<t, IF @ = <<>> THEN 0 ELSE RoundOf(@) + 2>>)]
  /\ UNCHANGED <<term, confirmed, votes, acks, summed>>

Round(t) ==
  /\ Leads(t) /\ \E s \in Agreed : TermOf(s) = t /\ RoundOf(State(t)) < RoundOf(s) + 2
  /\ held' = [held EXCEPT ![Owner[t]] = Append(@, <<t, RoundOf(@) + 1>>)]
  /\ summed' = summed \cup {<<t, RoundOf(State(t)) + 1>>}
  /\ UNCHANGED <<term, confirmed, votes, acks>>

Copy(h, t) ==
  /\ Leads(t) /\ h \in Candidates /\ term[h] = t
  /\ held' = [held EXCEPT ![h] = State(t)]
  /\ UNCHANGED <<term, confirmed, votes, acks, summed>>

Confirm(h, t) ==
  /\ Leads(t) /\ term[h] = t
  /\ confirmed' = [confirmed EXCEPT ![h] = State(t)]
  /\ acks' = acks \cup {<<h, State(t)>>}
  /\ UNCHANGED <<term, held, votes, summed>>

Next == \E h \in Hosts, t \in Terms :
          Promise(h, t) \/ Lead(t) \/ Round(t) \/ Copy(h, t) \/ Confirm(h, t)
Spec == Init /\ [][Next]_vars

NoFork == \A s \in Agreed, h \in Hosts : TermOf(held[h]) > TermOf(s) => Continues(held[h], s)
NoRepeatedSecureRound == \A a, b \in summed : a[2] = b[2] => a = b
=============================================================================
