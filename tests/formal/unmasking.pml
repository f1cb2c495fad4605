/* Steps 3 to 5 of a secure sum under a dishonest combiner. See Unmasking.tla.
 *
 * Members 0 to 2 are honest, and member 3 does what the combiner wants. A set of members is a bit
 * mask. The combiner may send any member any list at any time; signatures cannot be forged. Member
 * 0 may restart. Define WITHOUT_x to remove a guard. */

#define HONEST 3
#define COLLUDERS 1
#ifdef WITHOUT_SECURE_TERMS
#define THRESHOLD 2   /* 2t > s + c does not hold */
#else
#define THRESHOLD 3
#endif

#define has(set, member) (((set) >> (member)) & 1)
#define size(set) (has(set, 0) + has(set, 1) + has(set, 2) + has(set, 3))
#define list_of(member) (against[member] * 16 + survivors[member])

byte against[HONEST];     /* whom each member has masked against; 0: no input yet */
byte survivors[HONEST];   /* the list that it has signed; 0: none */
bool revealed[HONEST];
byte seed_holders[4];     /* who has revealed a share of each member's seed */
byte key_holders[4];      /* and of its mask key */
byte first_revealed = 0;  /* the lists of the first member that revealed */
bool restarted = false;

hidden byte i, signatures, signers;
hidden byte NeverBothShares, OneSurvivorList, ThresholdToUnmask, InputStaysHidden;

#define known(holders, owner) ((owner) >= HONEST || size(holders[owner]) + COLLUDERS >= THRESHOLD)
#define mask_known(a, b) (!has(against[a], b) || (a) == (b) || known(key_holders, b))
#define exposed(a) (against[a] != 0 && known(seed_holders, a) && (known(key_holders, a) || \
  (mask_known(a, 0) && mask_known(a, 1) && mask_known(a, 2))))

inline mask(member, set) {
  if
  :: against[member] != 0 || !has(set, member)
#ifndef WITHOUT_MASK_THRESHOLD
  :: size(set) < THRESHOLD
#endif
  :: else -> against[member] = set
  fi
}

inline sign(member, set) {
  if
  :: against[member] == 0 || set == 0
#ifndef WITHOUT_ONE_SIGNATURE
  :: survivors[member] != 0
#endif
#ifndef WITHOUT_SURVIVOR_THRESHOLD
  :: size(set) < THRESHOLD
#endif
#ifndef WITHOUT_OWN_SURVIVAL
  :: !has(set, member)
#endif
#ifndef WITHOUT_SUBSET_CHECK
  :: (set & against[member]) != set
#endif
  :: else -> survivors[member] = set; revealed[member] = false
  fi
}

inline reveal(member) {
  signatures = COLLUDERS;   /* that the member accepts */
  signers = COLLUDERS;      /* of exactly its two lists */
  for (i : 0 .. HONEST - 1) {
    signers = signers + (list_of(i) == list_of(member));
#if defined(WITHOUT_SIGNED_SET)
    signatures = signatures + (survivors[i] == survivors[member])
#elif defined(WITHOUT_SIGNATURES)
    signatures++
#else
    signatures = signers
#endif
  }
  if
  :: survivors[member] == 0 || revealed[member] || signatures < THRESHOLD
  :: else ->
     revealed[member] = true;
     for (i : 0 .. 3) {
       if
       :: !has(against[member], i)
       :: has(against[member] & survivors[member], i) ->
          seed_holders[i] = seed_holders[i] | 1 << member
       :: else -> key_holders[i] = key_holders[i] | 1 << member
       fi;
       NeverBothShares = (seed_holders[i] & key_holders[i]) == 0;
       assert(NeverBothShares)
     }
     first_revealed = (first_revealed == 0 -> list_of(member) : first_revealed);
     OneSurvivorList = first_revealed == list_of(member);
     ThresholdToUnmask = signers >= THRESHOLD &&
                         size(survivors[member] & against[member]) >= THRESHOLD;
     assert(OneSurvivorList);
     assert(ThresholdToUnmask)
  fi
}

active proctype combiner() {
  byte member, set;
end:
  do
  :: atomic {
       select(member : 0 .. 2);
       if
       :: select(set : 1 .. 15); mask(member, set)
       :: select(set : 1 .. 15); sign(member, set)
       :: reveal(member)
       fi;
       member = 0; set = 0;
       InputStaysHidden = !exposed(0) && !exposed(1) && !exposed(2);
       assert(InputStaysHidden)
     }
  :: atomic {
       !restarted; restarted = true;
#ifdef WITHOUT_ONE_SUM_PER_ROUND
       against[0] = 0; survivors[0] = 0; revealed[0] = false
#endif
       /* Otherwise the member sends nothing more, which the combiner can bring about anyway. */
     }
  od
}
