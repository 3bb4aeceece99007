/*
 * One write and the read leases of one holder, replica 2, whose grantors are replicas 0 and 1.
 *
 * Any message may be lost or arbitrarily late, which covers pauses and one-way partitions. Grantors
 * restart, the holder loses its entries, and the partition moves to replicas without the holder. The
 * write may also reach replicas unacknowledged, and then be acknowledged by a leader's read alone.
 * The claim: once the write is acknowledged, the holder has it or has no lease.
 *
 * Timers count down in ticks. The clocks of all others may gain one tick on the holder's per lease.
 *
 * The move is checked by itself, with -DMOVE.
 *
 * Each of these must break the claim:
 *   -DCHANGES_BEFORE_GRANT  a grantor reads its changes before it notes the lease
 *   -DLEASE_BEFORE_STORE    the holder uses a lease before it has stored the changes
 *   -DLEASE_FROM_REPLY      it counts the lease from the reply, and not from its pull
 *   -DCLOCK_STOPS           its clock stands still while it is suspended
 *   -DNO_MARGIN             the others count the same time as the holder
 *   -DNAMES_BEFORE_JOURNAL  a replica looks at its leases before it has journaled the write
 *   -DNO_WAIT               the coordinator ignores the names, or responds at its deadline
 *   -DREAD_IGNORES_NAMES    a leader acknowledges an update that changes nothing without a write
 *   -DREAD_BEFORE_JOURNAL   its read does not wait for the journal
 *   -DFORGETS_AT_RESTART    a grantor names nobody after a restart
 *   -DKEEPS_AFTER_LOSS      the holder keeps its lease when it loses entries
 *   -DASKS_IN_MOVE          it asks for leases although it knows of the move
 *   -DGRANTS_IN_MOVE        a replica that knows of the move grants leases
 *   -DNO_MOVE_WAIT          the move goes on as soon as a quorum knows of it
 */

#if defined(ASKS_IN_MOVE) || defined(GRANTS_IN_MOVE) || defined(NO_MOVE_WAIT)
#define MOVE
#endif
#define HOLDER 2
#define LEASE 2
#ifdef NO_MARGIN
#define GRANT LEASE
#else
#define GRANT (LEASE + 1)
#endif
#define MAX(a, b) ((a) > (b) -> (a) : (b))
#define HAS(set, n) ((set) >> (n) & 1)
#define QUORUM(set) (HAS(set, 0) + HAS(set, 1) + HAS(set, 2) >= 2)

bool applied[3], journaled[3], moving[3], acknowledged;
/* What is left: of the holder's lease and of the one that it has asked for; of each replica's grant;
 * of the waits of the coordinator and of the move. */
byte lease, asked, granted[3], named, move_wait;
byte until_gain;

#define COUNT_DOWN(timer) timer = (timer > 0 -> timer - 1 : 0)
#define OTHERS_TICK \
  COUNT_DOWN(granted[0]); COUNT_DOWN(granted[1]); COUNT_DOWN(named); COUNT_DOWN(move_wait)

active proctype time() {
  do
  :: d_step { COUNT_DOWN(lease); COUNT_DOWN(asked); COUNT_DOWN(until_gain); OTHERS_TICK }
  :: d_step { until_gain == 0 -> until_gain = LEASE; OTHERS_TICK }
#ifdef CLOCK_STOPS
  :: d_step { OTHERS_TICK }
#endif
  od
}

active proctype search() {
  acknowledged && lease > 0 && !applied[HOLDER] -> assert(false)
}

/* A pull ends early if it is lost, or if the holder's state has changed since it was sent. */
bool pulling;

inline drop_lease() {
  lease = 0;
  pulling = false
}

inline grant(from) {
#ifndef GRANTS_IN_MOVE
  !moving[from];
#endif
  granted[from] = GRANT
}

active proctype holder() {
  bit from;
  bool brings;
  do
  :: atomic {
#ifndef ASKS_IN_MOVE
       !moving[HOLDER];
#endif
       select(from : 0 .. 1);
       asked = LEASE;
       pulling = true;
       brings = false
     };
     if
#ifdef CHANGES_BEFORE_GRANT
     :: brings = journaled[from]; atomic { grant(from) };
#else
     :: atomic { grant(from) }; brings = journaled[from];
#endif
        if
#ifdef LEASE_BEFORE_STORE
        :: d_step { pulling -> lease = MAX(lease, asked) };
           applied[HOLDER] = applied[HOLDER] || brings
#else
        :: d_step {
             pulling;
             applied[HOLDER] = applied[HOLDER] || brings;
#ifdef LEASE_FROM_REPLY
             asked = LEASE;
#endif
             lease = MAX(lease, asked)
           }
#endif
        :: skip
        fi
     :: skip
     fi
  od
}

#ifndef MOVE
#define PICK \
  if \
  :: !HAS(replied, 0) -> n = 0 \
  :: !HAS(replied, 1) -> n = 1 \
  :: !HAS(replied, 2) -> n = 2 \
  fi

/* The write reaches each replica at any time, from its coordinator or from a failed attempt. */
active proctype store() {
  do
  :: applied[0] = true
  :: applied[1] = true
  :: d_step { !acknowledged -> applied[2] = true; journaled[2] = true }
  :: journaled[0] = applied[0]
  :: journaled[1] = applied[1]
  od
}

active proctype coordinator() {
  byte replied, n;
  bool names_holder;
  if
  :: skip
  :: /* A leader finds the write on a quorum. */
     do
     :: atomic {
          PICK;
#ifdef READ_BEFORE_JOURNAL
          applied[n];
#else
          journaled[n];
#endif
          names_holder = names_holder || granted[n] > 0;
          replied = replied | 1 << n;
          n = 0
        }
     :: QUORUM(replied) -> break
     od;
     atomic {
#ifndef READ_IGNORES_NAMES
       acknowledged = !names_holder || HAS(replied, HOLDER);
#else
       acknowledged = true;
#endif
       replied = 0;
       names_holder = false
     }
  fi;
  do
  :: atomic {
       !acknowledged;
       PICK;
#ifdef NAMES_BEFORE_JOURNAL
       applied[n];
#else
       journaled[n];
#endif
       /* A late reply only lengthens the wait. */
       named = MAX(named, granted[n]);
       replied = replied | 1 << n;
       n = 0
     }
#ifdef NO_WAIT
  :: atomic { QUORUM(replied) -> acknowledged = true; break }
#else
  :: atomic { QUORUM(replied) && (HAS(replied, HOLDER) || named == 0) -> acknowledged = true; break }
#endif
  od
}
#endif

inline restart(n) {
  journaled[n] = applied[n];
#ifdef FORGETS_AT_RESTART
  granted[n] = 0
#else
  granted[n] = GRANT
#endif
}

active proctype faults() {
  do
  :: d_step { restart(0) }
  :: d_step { restart(1) }
#ifndef MOVE
  :: /* Until it has rebuilt from both others, the holder neither searches nor pulls. */
     atomic {
       acknowledged;
       applied[HOLDER] = false;
#ifdef KEEPS_AFTER_LOSS
       assert(lease == 0);
#endif
       drop_lease();
       applied[HOLDER] = applied[0] || applied[1]
     }
#endif
  od
}

#ifdef MOVE
active proctype move() {
  do
  :: moving[0] = true
  :: moving[1] = true
  :: d_step { moving[HOLDER] = true; drop_lease() }
  :: d_step { moving[0] + moving[1] + moving[2] >= 2 -> move_wait = GRANT }; break
  od;
#ifndef NO_MOVE_WAIT
  move_wait == 0;
#endif
  /* A write now reaches only replicas that know nothing of the lease. */
  acknowledged = true
}
#endif
