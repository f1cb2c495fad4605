------------------------------- MODULE Lists --------------------------------
(* Changes of the list of hosts. A host is a name with a key; List is a      *)
(* sequence of sets of hosts, and Forced a set of its numbers. 0 means none. *)
(* TLC has not checked this module. Spin checks lists.pml.                   *)
EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS List, Forced, Lost
VARIABLES stored,   \* by host: the latest list of its file
          runs,     \* by host: the list that it runs
          saved     \* by host: the list of its checkpoint
vars == <<stored, runs, saved>>

Hosts == UNION {List[n] : n \in DOMAIN List} \ Lost
Majority(S, n) == 2 * Cardinality(S \cap List[n]) > Cardinality(List[n])
Joint(S, from, to) == \A n \in from..to : Majority(S, n) \/ \E f \in Forced : n < f /\ f <= to
New(n) == List[n] \ UNION {List[k] : k \in 1..(n - 1)}
Ready(n) == {h \in Hosts \cap List[n] : stored[h] = n /\ runs[h] = 0}

Init == /\ stored = [h \in Hosts |-> IF h \in List[1] THEN 1 ELSE 0]
        /\ runs = [h \in Hosts |-> 0] /\ saved = runs

Store(h, n) ==
  /\ n > stored[h] /\ \E k \in 1..n : h \in List[k]
  /\ stored' = [stored EXCEPT ![h] = n]
  /\ UNCHANGED <<runs, saved>>

MaySwitch(h, n) == runs[h] # 0 /\ Joint({g \in Hosts : stored[g] >= n} \cup New(n), runs[h], n)
MayBegin(h, n) ==
  /\ runs[h] = 0
  /\ \/ saved[h] = n
     \/ \E from \in {1} \cup ({saved[g] : g \in Ready(n)} \ {0}) : Joint(Ready(n), from, n)

TakeUp(h, n) ==
  /\ n = stored[h] /\ h \in List[n]
  /\ MaySwitch(h, n) \/ MayBegin(h, n) \/ \E g \in Hosts : runs[g] = n
  /\ runs' = [runs EXCEPT ![h] = n]
  /\ UNCHANGED <<stored, saved>>

Stop(h) ==
  /\ runs[h] # 0
  /\ \E n \in {0, runs[h]} : saved' = [saved EXCEPT ![h] = n]
  /\ runs' = [runs EXCEPT ![h] = 0]
  /\ UNCHANGED stored

Next == \E h \in Hosts : Stop(h) \/ \E n \in DOMAIN List : Store(h, n) \/ TakeUp(h, n)
Spec == Init /\ [][Next]_vars

Closes(S) == \E h \in S :
  /\ runs[h] # 0
  /\ Joint({g \in S : runs[g] = runs[h] /\ stored[g] <= stored[h]}, runs[h], stored[h])
OneGroupCloses == \A S \in SUBSET Hosts : ~(Closes(S) /\ Closes(Hosts \ S))
=============================================================================
