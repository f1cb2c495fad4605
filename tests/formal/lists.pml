/* Changes of the list of hosts. See Lists.tla.
 *
 * A host is a name with a key, and a set of hosts has a bit for each. Files arrive in any order of
 * hosts, and any host may stop at any time, with or without a checkpoint. The invariant is checked
 * for every partition. Define WITHOUT_x to remove a guard, and ALL_LISTS to check every sequence of
 * three lists of four hosts instead of the chosen ones. */

#define A 1
#define B 2
#define C 4
#define D 8
#define E 16
#define F 32
#define G 64
#define NEW_B 128   /* the name of B with another key */
#define LISTS 3

#ifdef WITHOUT_KEY_CHECK
#define IN_LIST(set, k) (((set) | (((set) & NEW_B) -> B : 0)) & list[k])
#else
#define IN_LIST(set, k) ((set) & list[k])
#endif
#define NIBBLE(x) ((x) - (x) / 2 - (x) / 4 - (x) / 8)
#define COUNT(set) (NIBBLE((set) % 16) + NIBBLE((set) / 16))
#ifdef WITHOUT_MAJORITY
#define MAJORITY(set, k) (2 * COUNT(IN_LIST(set, k)) >= COUNT(list[k]))
#else
#define MAJORITY(set, k) (2 * COUNT(IN_LIST(set, k)) > COUNT(list[k]))
#endif

byte list[LISTS + 1];     /* by number; 0: there is no such list */
byte forced;              /* the number of the forced list; 0: none */
byte lost;                /* hosts that never run */
byte stored[LISTS + 1];   /* hosts whose file has this list, or a later one too */
byte runs[LISTS + 1];
byte saved[LISTS + 1];    /* stopped hosts with a checkpoint of this list; list 1 needs none */

#define LATEST(n) (stored[n] & ~(n < LISTS -> stored[n + 1] : 0))
#define RUNNING (runs[1] | runs[2] | runs[3])
#define NUMBER(sets, h) ((sets[3] & h) -> 3 : ((sets[2] & h) -> 2 : ((sets[1] & h) -> 1 : 0)))

hidden byte k, n, top, first, counted, enough, closes, side, one_side, closing, OneGroupCloses;

/* Sets `enough`: the set is a majority of every list from `from` to `to`. */
inline joint_majority(set, from, to) {
  enough = true;
  for (k : from .. to) {
    if
    :: k < forced && forced <= to
#ifdef WITHOUT_EVERY_LIST
    :: from < k && k < to
#endif
    :: else -> enough = enough && MAJORITY(set, k)
    fi
  }
}

/* Sets `closes`: some host of a connected group, which runs list n, may close a round. */
inline may_close(group) {
  closes = false;
  for (top : n .. LISTS) {
#ifdef WITHOUT_LATER_LIST_CHECK
    counted = group;
#else
    counted = group & ~(top < LISTS -> stored[top + 1] : 0);
#endif
#ifdef WITHOUT_JOINT_MAJORITY
    joint_majority(counted, n, n);
#else
    joint_majority(counted, n, top);
#endif
    closes = closes || (enough && (group & LATEST(top)))
  }
}

/* Hosts that run different lists are never one group; those of one list split in every way. */
inline check_partitions() {
  closing = 0;
  for (n : 1 .. LISTS) {
    may_close(runs[n]);
    closing = closing + closes;
    side = (closes -> runs[n] : 0);
    do
    :: side == 0 -> break
    :: else ->
       may_close(side);
       one_side = closes;
       if
       :: one_side -> may_close((runs[n] & ~side)); closing = (closes -> 2 : closing)
       :: else
       fi;
       side = (side - 1) & runs[n]
    od
  }
  OneGroupCloses = closing < 2;
  assert(OneGroupCloses)
}

/* Host h switches to the latest list of its file, or begins with it, if it may. */
inline take_up(h) {
  top = NUMBER(stored, h);
  first = NUMBER(runs, h);
  if
  :: first != 0 ->
#ifdef WITHOUT_OLD_MAJORITY
     first = top;
#endif
     counted = stored[top];
#ifdef WITHOUT_RETURN_CHECK
     counted = counted | (list[top] & ~list[top - 1]);
#else
     counted = counted | (list[top] & ~list[top - 1] & ~list[1]);   /* in no earlier list */
#endif
     joint_majority(counted, first, top)
  :: else ->
     counted = LATEST(top) & list[top] & ~RUNNING;   /* ready under that list */
     first = NUMBER(saved, counted);
#ifdef WITHOUT_FIRST_LIST
     first = (first == 0 && top > 1 -> top - 1 : first);
#endif
#ifdef WITHOUT_START_CHECK
     first = top;
#endif
     first = (first == 0 -> 1 : first);
     joint_majority(counted, first, top);
#ifdef WITHOUT_OLD_MAJORITY_OF_ALL
     enough = enough || counted == list[top];
#endif
     enough = enough || (saved[top] & h)
  fi;
  if
  :: (list[top] & h) && (enough || runs[top] != 0) ->
     for (k : 1 .. LISTS) { runs[k] = runs[k] & ~h; saved[k] = saved[k] & ~h }
     runs[top] = runs[top] | h
  :: else
  fi
}

inline choose(one, two, three) { list[1] = one; list[2] = two; list[3] = three }

active proctype hosts() {
  byte h, number;
  atomic {
#ifdef ALL_LISTS
    select(number : 1 .. 4);
    list[1] = (1 << number) - 1;   /* the others are the same but for names */
    select(number : 1 .. 15);
    list[2] = number;
    select(number : 1 .. 15);
    list[3] = number;
#else
    if
    :: choose(A|B|C, A|B|C|D, 0)
    :: choose(A|B|C, A|B, 0)
    :: choose(A|B|C|D|E, A|B, 0)
    :: choose(A|B|C, A|NEW_B|C, 0)
    :: choose(A|B|C, A|D|E, 0); forced = 2;
#ifndef WITHOUT_LOST_MAJORITY
       lost = B|C
#endif
    :: choose(A|B|C, A, A|C|D)
    :: choose(A|B|C, A|B|C|D|E, A|D|E)
    :: choose(A|B|C, A|B|C|D|E, A|B|C)
    :: choose(A|B|C, A|B|C|D, A|B|C|D|E)
    :: choose(A|B|C, A|B|C|D|E|F|G, 0)
    fi;
#endif
    stored[1] = list[1] & ~lost;
    number = 0
  }
  do
  :: d_step { check_partitions(); skip }
  :: atomic {
       select(number : 0 .. 7);
       h = (1 << number) & (list[1] | list[2] | list[3]) & ~lost;
       if
       :: list[2] && (h & (list[1] | list[2]) & ~stored[2]) ->   /* a file arrives */
          stored[1] = stored[1] | h; stored[2] = stored[2] | h
       :: list[3] && (h & ~stored[3]) ->
          stored[1] = stored[1] | h; stored[2] = stored[2] | h; stored[3] = stored[3] | h
       :: h & stored[1] -> d_step { take_up(h); skip }
       :: h & RUNNING ->   /* it stops */
          number = NUMBER(runs, h);
          runs[number] = runs[number] & ~h;
          if
          :: number > 1 -> saved[number] = saved[number] | h
          :: true
#ifdef WITHOUT_NUMBER_ORDER
          :: h & list[1] -> stored[2] = stored[2] & ~h; stored[3] = stored[3] & ~h
#endif
          fi
       :: else
       fi;
       h = 0; number = 0
     }
  od
}
