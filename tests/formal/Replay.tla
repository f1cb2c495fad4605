------------------------------- MODULE Replay -------------------------------
(* One stream of envelopes. The network may deliver any envelope at any      *)
(* time, any number of times or never.                                       *)
(* TLC has not checked this module. Spin checks its counterpart, replay.pml. *)
EXTENDS Naturals

CONSTANTS LastNumber, LastSession, Window
VARIABLES session,     \* the key that the receiver accepts
          highest,     \* the highest sequence number that it has accepted
          seen,        \* the accepted numbers that are still in the window
          deliveries   \* how often each envelope was delivered
vars == <<session, highest, seen, deliveries>>

Envelopes == [session : 0..LastSession, number : 1..LastNumber]

Init == session = 0 /\ highest = 0 /\ seen = {} /\ deliveries = [e \in Envelopes |-> 0]

Receive(e) ==
  /\ e.session = session
  /\ e.number + Window > highest
  /\ e.number \notin seen
  /\ highest' = IF e.number > highest THEN e.number ELSE highest
  /\ seen' = {n \in seen \cup {e.number} : n + Window > highest'}
  /\ deliveries' = [deliveries EXCEPT ![e] = @ + 1]
  /\ UNCHANGED session

(* A receiver that forgets its window must agree on a new key. One that      *)
(* restores its latest saved window changes no variable.                     *)
Restart ==
  /\ session < LastSession
  /\ session' = session + 1
  /\ highest' = 0
  /\ seen' = {}
  /\ UNCHANGED deliveries

Next == Restart \/ \E e \in Envelopes : Receive(e)
Spec == Init /\ [][Next]_vars

NoReplay == \A e \in Envelopes : deliveries[e] <= 1
=============================================================================
