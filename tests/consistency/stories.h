// Example histories whose verdicts are evident to a reader.
//
// Both the oracle and the checkers must give these verdicts. Some of the examples are too unlikely to occur among a few
// random histories.
#pragma once

#include <string_view>

#include "invariants/consistency/model.h"

namespace consistency {

struct LinearizableStory {
  std::string_view name;
  ModelKind model;
  std::string_view history;  // in the notation of notation.h
  bool holds;
};

struct WeakStory {
  std::string_view name;
  std::string_view history;
  std::string_view held;  // short names of the consistencies that hold, strongest first
};
inline constexpr std::string_view kAll = "sequential ccv cm cc pram wfr mw mr ryw";
inline constexpr std::string_view kNone;

inline constexpr LinearizableStory kLinearizableStories[] = {
    {"an empty history is consistent", ModelKind::kRegister, "", true},
    {"a read sees a completed write", ModelKind::kRegister, "p0: w(x,1) | p1: - r(x)=null", false},
    {"a read sees a completed write", ModelKind::kRegister, "p0: w(x,1) | p1: - r(x)=1", true},
    {"overlapping operations may take either order", ModelKind::kRegister, "p0: w(x,1) | p1: r(x)=null", true},
    {"overlapping operations may take either order", ModelKind::kRegister, "p0: w(x,1) | p1: r(x)=1", true},
    {"intervals that touch count as overlapping", ModelKind::kRegister, "p0: w(x,1)@0-5 | p1: r(x)=null@5-6", true},
    {"intervals that touch count as overlapping", ModelKind::kRegister, "p0: w(x,1)@0-5 | p1: r(x)=null@6-6", false},
    {"intervals that touch count as overlapping", ModelKind::kRegister, "p0: w(x,1)@5 | p1: r(x)=null@5", true},
    {"a later read does not return an older value", ModelKind::kRegister,
     "p0: w(x,1)@0-90 | p1: r(x)=1@10-20 | p2: r(x)=null@30-40", false},
    {"a later read does not return an older value", ModelKind::kRegister,
     "p0: w(x,1)@0-90 | p1: r(x)=1@10-20 | p2: r(x)=null@20-40", true},
    {"values may repeat", ModelKind::kRegister, "p0: w(x,1) w(x,2) w(x,1) r(x)=1", true},
    {"values may repeat", ModelKind::kRegister, "p0: w(x,1) w(x,null) r(x)=null", true},
    {"values may repeat", ModelKind::kRegister, "p0: w(x,1) w(x,null) r(x)=1", false},
    {"every key must be linearizable", ModelKind::kRegister, "p0: w(x,1) r(x)=1 w(y,1) r(y)=null", false},
    {"every key must be linearizable", ModelKind::kRegister, "p0: w(x,1) r(x)=1 w(y,1) r(y)=1 r(z)=null", true},
    {"a crashed write takes effect late or never", ModelKind::kRegister, "p0: w(x,1)? | p1: - r(x)=null r(x)=null",
     true},
    {"a crashed write takes effect late or never", ModelKind::kRegister, "p0: w(x,1)? | p1: - r(x)=null r(x)=1", true},
    {"a crashed write takes effect late or never", ModelKind::kRegister, "p0: w(x,1)? w(x,2) r(x)=2 r(x)=1", true},
    {"two crashed writes may take either order", ModelKind::kRegister,
     "p1: w(x,1)?@1 w(x,2)?@3 r(x)=2@10-10 | p2: r(x)=1@11-11", true},
    {"two crashed writes may take either order", ModelKind::kRegister,
     "p0: w(x,1)?@3 | p2: w(x,2)?@1 r(x)=1@8-11 r(x)=2@12-13", true},
    {"a crashed write follows a completed write", ModelKind::kRegister,
     "p0: w(x,1)@0-2 w(x,2)?@5 r(x)=2@7-8 | p1: r(x)=null@2-2", true},
    {"a crashed write takes effect once and not before its call", ModelKind::kRegister,
     "p0: w(x,1)? | p1: - r(x)=1 r(x)=null", false},
    {"a crashed write takes effect once and not before its call", ModelKind::kRegister,
     "p0: w(x,1)? w(x,2) r(x)=1 w(x,2) r(x)=1", false},
    {"a crashed write takes effect once and not before its call", ModelKind::kRegister, "p0: - w(x,1)? | p1: r(x)=1",
     false},
    {"a failed write has no effect", ModelKind::kRegister, "p0: w(x,1)! r(x)=1", false},
    {"a failed write has no effect", ModelKind::kRegister, "p0: w(x,1)! r(x)=null", true},
    {"reads without a result are ignored", ModelKind::kRegister, "p0: w(x,1) r(x)? r(x)! r(x)=1", true},
    {"cas succeeds exactly on the expected value", ModelKind::kCasRegister,
     "p0: w(x,1) cas(x,1,2) r(x)=2 cas(x,1,3)! r(x)=2", true},
    {"cas succeeds exactly on the expected value", ModelKind::kCasRegister, "p0: w(x,1) cas(x,2,3)", false},
    {"cas succeeds exactly on the expected value", ModelKind::kCasRegister, "p0: w(x,1) cas(x,1,2)!", false},
    {"cas succeeds exactly on the expected value", ModelKind::kCasRegister, "p0: cas(x,null,1) r(x)=1", true},
    {"exactly one of two competing cas succeeds", ModelKind::kCasRegister, "p0: cas(x,null,1) | p1: cas(x,null,2)!",
     true},
    {"exactly one of two competing cas succeeds", ModelKind::kCasRegister, "p0: cas(x,null,1) | p1: cas(x,null,2)",
     false},
    {"exactly one of two competing cas succeeds", ModelKind::kCasRegister, "p0: cas(x,null,1)! | p1: cas(x,null,2)!",
     false},
    {"a crashed cas may fail too", ModelKind::kCasRegister, "p0: cas(x,7,1)? r(x)=null", true},
    {"a crashed cas may fail too", ModelKind::kCasRegister, "p0: cas(x,7,1)? r(x)=1", false},
    {"a crashed cas may fail too", ModelKind::kCasRegister, "p0: cas(x,null,1)? r(x)=1", true},
    {"an append extends or creates a string", ModelKind::kKvAppend,
     R"(p0: r(x)=null append(x,"a") append(x,"b") r(x)="ab" w(x,"c") r(x)="c")", true},
    {"an append extends or creates a string", ModelKind::kKvAppend, R"(p0: append(x,"") r(x)="")", true},
    {"an append extends or creates a string", ModelKind::kKvAppend, R"(p0: append(x,"") r(x)=null)", false},
    {"an append extends or creates a string", ModelKind::kKvAppend,
     R"(p0: append(x,"a") r(x)="ba" | p1: append(x,"b"))", true},
    {"an append extends or creates a string", ModelKind::kKvAppend,
     R"(p0: append(x,"a") r(x)="aa" | p1: append(x,"b"))", false},
    {"a set is read in any order", ModelKind::kSet,
     "p0: r(x)=[] add(x,1) add(x,2) add(x,1) r(x)=[2,1] remove(x,1) r(x)=[2]", true},
    {"a set is read in any order", ModelKind::kSet, "p0: add(x,1) add(x,1) remove(x,1) r(x)=[1]", false},
    {"a set is read in any order", ModelKind::kSet, "p0: remove(x,1) r(x)=[]", true},
    {"a set is read in any order", ModelKind::kSet, "p0: add(x,1) r(x)=[1,1]", false},
    {"a counter adds up", ModelKind::kCounter, "p0: r(x)=0 add(x,2) add(x,-3) r(x)=-1", true},
    {"a counter adds up", ModelKind::kCounter, "p0: add(x,2) add(x,-3) r(x)=2", false},
    {"a counter adds up", ModelKind::kCounter, "p0: add(x,2)? add(x,-3)? | p1: - r(x)=-3 r(x)=-1", true},
    {"a counter adds up", ModelKind::kCounter, "p0: add(x,2)? add(x,-3)? | p1: - r(x)=-3 r(x)=2", false},
    {"a queue is first in, first out", ModelKind::kQueue,
     "p0: dequeue(x)=null enqueue(x,1) enqueue(x,2) dequeue(x)=1 dequeue(x)=2 dequeue(x)=null", true},
    {"a queue is first in, first out", ModelKind::kQueue, "p0: enqueue(x,1) enqueue(x,2) dequeue(x)=2", false},
    {"a queue is first in, first out", ModelKind::kQueue, "p0: enqueue(x,1) dequeue(x)=1 dequeue(x)=1", false},
    {"a queue is first in, first out", ModelKind::kQueue, "p0: enqueue(x,1) dequeue(x)=null", false},
    {"a crashed dequeue may have removed the head", ModelKind::kQueue,
     "p0: enqueue(x,1) enqueue(x,2) dequeue(x)? dequeue(x)=2", true},
    {"a crashed dequeue may have removed the head", ModelKind::kQueue,
     "p0: enqueue(x,1) enqueue(x,2) dequeue(x)? dequeue(x)=1", true},
    {"a crashed dequeue may have removed the head", ModelKind::kQueue,
     "p0: enqueue(x,1) enqueue(x,2) dequeue(x)! dequeue(x)=2", false},
    {"a lock has one holder and increasing tokens", ModelKind::kLock,
     "p0: acquire(x)=1 acquire(x)! release(x,1) acquire(x)=5", true},
    {"a lock has one holder and increasing tokens", ModelKind::kLock, "p0: acquire(x)=1 acquire(x)=2", false},
    {"a lock has one holder and increasing tokens", ModelKind::kLock, "p0: acquire(x)=1 release(x,1) acquire(x)=1",
     false},
    {"a lock has one holder and increasing tokens", ModelKind::kLock, "p0: acquire(x)=0", false},
    {"a lock has one holder and increasing tokens", ModelKind::kLock, "p0: acquire(x)!", false},
    {"only the holder's token releases a lock", ModelKind::kLock,
     "p0: release(x,1)! acquire(x)=2 release(x,1)! release(x,2) release(x,2)!", true},
    {"only the holder's token releases a lock", ModelKind::kLock, "p0: acquire(x)=2 release(x,1)", false},
    {"only the holder's token releases a lock", ModelKind::kLock, "p0: acquire(x)=2 release(x,2)!", false},
    {"only the holder's token releases a lock", ModelKind::kLock, "p0: release(x,1)", false},
    {"a release may use the token of a crashed acquire", ModelKind::kLock,
     "p0: acquire(x)? acquire(x)! release(x,4) acquire(x)=5", true},
    {"a release may use the token of a crashed acquire", ModelKind::kLock, "p0: acquire(x)? release(x,4) acquire(x)=4",
     false},
    {"a release may use the token of a crashed acquire", ModelKind::kLock,
     "p0: acquire(x)=3 release(x,3) acquire(x)? release(x,3)", false},
    {"a release may use the token of a crashed acquire", ModelKind::kLock,
     "p0: acquire(x)? acquire(x)! release(x,4)! release(x,4)", true},
    {"a release may use the token of a crashed acquire", ModelKind::kLock, "p0: acquire(x)? release(x,4) release(x,5)",
     false},
    {"a release may use the token of a crashed acquire", ModelKind::kLock,
     "p0: acquire(x)? acquire(x)? release(x,4) release(x,5)", true},
    {"a crashed release may have freed the lock", ModelKind::kLock,
     "p0: acquire(x)=1 release(x,1)? acquire(x)! acquire(x)=2", true},
    {"a crashed release may have freed the lock", ModelKind::kLock, "p0: acquire(x)=1 release(x,3)? acquire(x)=2",
     false},
    {"a crashed release may have freed the lock", ModelKind::kLock,
     "p0: acquire(x)? acquire(x)! release(x,3)? acquire(x)=2", false},
    {"a crashed release may have freed the lock", ModelKind::kLock,
     "p0: acquire(x)? acquire(x)! release(x,3)? acquire(x)=4", true},
    {"a mutex has one holder at a time", ModelKind::kMutex, "p0: acquire(x)=null release(x,null) acquire(x)=null",
     true},
    {"a mutex has one holder at a time", ModelKind::kMutex, "p0: acquire(x)=null | p1: - acquire(x)=null", false},
    {"a mutex has one holder at a time", ModelKind::kMutex, "p0: acquire(x)=null | p1: acquire(x)=null", false},
    {"a mutex has one holder at a time", ModelKind::kMutex, "p0: acquire(x)=null | p1: - acquire(x)!", true},
    {"a mutex has one holder at a time", ModelKind::kMutex, "p0: acquire(x)! release(x,null)!", false},
    {"any process may release a held mutex", ModelKind::kMutex, "p0: acquire(x)=null | p1: - release(x,null)", true},
    {"any process may release a held mutex", ModelKind::kMutex, "p0: release(x,null)", false},
    {"any process may release a held mutex", ModelKind::kMutex, "p0: acquire(x)=null | p1: - release(x,null)!", true},
    {"a crashed mutex operation takes effect at most once", ModelKind::kMutex,
     "p0: acquire(x)? | p1: - acquire(x)=null", true},
    {"a crashed mutex operation takes effect at most once", ModelKind::kMutex,
     "p0: acquire(x)=null release(x,null)? | p1: - - acquire(x)=null", true},
    {"a crashed mutex operation takes effect at most once", ModelKind::kMutex,
     "p0: acquire(x)? | p1: - release(x,null) release(x,null)", false},
    {"refused operations are ignored", ModelKind::kCasRegister, "p0: w(x,1) cas(x,1,2)!! r(x)=1", true},
    {"refused operations are ignored", ModelKind::kCasRegister, "p0: w(x,1) cas(x,1,2)!! r(x)=2", false},
    {"refused operations are ignored", ModelKind::kMutex, "p0: acquire(x)!! release(x,null)!!", true},
    {"refused operations are ignored", ModelKind::kRegister, "p0: w(x,1)!! r(x)=null", true},
    {"refused operations are ignored", ModelKind::kRegister, "p0: w(x,1)!! r(x)=1", false},
    {"a list keeps its order", ModelKind::kListAppend, "p0: r(x)=[] append(x,1) append(x,2) append(x,1) r(x)=[1,2,1]",
     true},
    {"a list keeps its order", ModelKind::kListAppend, "p0: append(x,1) append(x,2) r(x)=[2,1]", false},
    {"a list keeps its order", ModelKind::kListAppend, "p0: append(x,1) r(x)=[2,1] | p1: append(x,2)", true},
    {"a list keeps its order", ModelKind::kListAppend, "p0: append(x,1) r(x)=[2,1] r(x)=[1,2] | p1: append(x,2)",
     false},
    {"real time across sessions counts", ModelKind::kRegister, "p0: w(x,1) | p1: - r(x)=null r(x)=1", false},
};

// Histories of registers with unique values.
inline constexpr WeakStory kWeakStories[] = {
    {"an empty history is consistent", "", kAll},
    {"a single session that reads its latest writes", "p0: r(x)=null w(x,1) r(x)=1 w(x,2) r(x)=2 r(y)=null", kAll},
    {"real time across sessions does not count", "p0: w(x,1) | p1: - r(x)=null r(x)=1", kAll},
    // As in Dekker's algorithm: both processes have set their flags, and neither sees the other's.
    {"sessions that miss each other's writes are not sequential", "p0: w(x,1) r(y)=null | p1: w(y,1) r(x)=null",
     "ccv cm cc pram wfr mw mr ryw"},
    {"independent readers of independent writes may disagree",
     "p0: w(x,1) | p1: w(y,1) | p2: - r(x)=1 r(y)=null | p3: - r(y)=1 r(x)=null", "ccv cm cc pram wfr mw mr ryw"},
    // Causal memory does not imply read-your-writes, whose single ar would need both 1 before 2 and 2 before 1.
    {"causal memory lets sessions disagree forever", "p0: w(x,1) r(x)=2 | p1: w(x,2) r(x)=1", "cm cc wfr mw mr"},
    // In p0's order, p1's read follows 2 and then 1, and would be wrong. Only p0's own reads must be correct there.
    {"in causal memory a session's order explains only its own reads",
     "p0: w(x,2) r(x)=1 r(y)=1 | p1: w(x,1) r(x)=2 w(y,1)", "cm cc wfr mw mr"},
    // Bouajjani et al., "On verifying causal consistency", 2017, Figure 3. Since p1 reads z as null, all of p0 follows
    // p1's write in p1's own order. But x=2 may still be last in ar.
    {"causal convergence may order a write after writes that its session saw later",
     "p0: w(z,1) w(x,1) w(y,1) | p1: w(x,2) r(z)=null r(y)=1 r(x)=2", "ccv cc pram wfr mw mr ryw"},
    // For p3, reading k=1 makes x=1 visible, which must precede x=2. Likewise m=1 makes y=1 visible, which must precede
    // y=2. So z=1 precedes y=1, y=2, x=1, x=2 and p3's first read, but p3's second read misses it.
    {"inferred orderings combine transitively",
     "p0: w(z,1) w(y,1) w(m,1) | p1: w(y,2) w(x,1) w(k,1) | p2: w(x,2) | "
     "p3: r(x)=2 r(z)=null r(k)=1 r(x)=2 r(m)=1 r(y)=2",
     "ccv cc pram wfr mw mr ryw"},
    // One ar has to serve both reads in pram: 2 before 1 for the first, 1 before 2 for the other.
    {"the session guarantees hold one by one but not together", "p0: w(x,1) | p1: w(x,2) r(x)=1 r(x)=2",
     "cc wfr mw mr ryw"},
    {"a second write seen without the first", "p0: w(x,1) w(y,1) | p1: - - r(y)=1 r(x)=null", "wfr mr ryw"},
    {"a session's writes seen in reverse order", "p0: w(x,1) w(x,2) | p1: - r(x)=2 r(x)=1", "wfr mr ryw"},
    {"a write seen without the write that it depends on",
     "p0: w(x,1) | p1: - r(x)=1 w(y,1) | p2: - - - r(y)=1 r(x)=null", "pram mw mr ryw"},
    {"an overwrite seen before the overwritten value", "p0: w(x,1) | p1: - r(x)=1 w(x,2) | p2: - - - r(x)=2 r(x)=1",
     "pram mw mr ryw"},
    {"a reader goes back in time", "p0: w(x,1) | p1: - r(x)=1 r(x)=null", "ryw"},
    {"a reader goes back in time", "p0: w(x,1) | p1: w(x,2) | p2: r(x)=1 r(x)=2 r(x)=1", "cc ryw"},
    {"a session misses its own write", "p0: w(x,1) r(x)=null", "wfr mw mr"},
    // Read-your-writes has 2 before 1 in ar, monotonic writes does not see 2: pram can do neither.
    {"a session reads the older of its own writes", "p0: w(x,1) w(x,2) r(x)=1", "wfr mw mr ryw"},
    {"a read depends on its session's future write", "p0: r(x)=1 w(x,1)", "pram mw mr ryw"},
    {"a read depends on its session's future write", "p0: r(y)=1 w(x,1) | p1: r(x)=1 w(y,1)", "pram mw mr ryw"},
    {"a read of a value that was never written", "p0: w(x,1) | p1: r(x)=7", kNone},
    {"a read of a value that was never written", "p0: w(x,1) | p1: r(y)=1", kNone},
    {"a read of a value that was never written", "p0: w(x,1)! | p1: r(x)=1", kNone},
    {"a read of a value that was never written", "p0: w(x,1)!! | p1: r(x)=1", kNone},
    {"equal values of two keys are two writes", "p0: w(x,1) w(y,1) r(x)=1 r(y)=1 w(y,2) r(x)=1", kAll},
    {"reads without a result are ignored", "p0: w(x,1) r(x)? r(x)! r(x)=1", kAll},
    {"a crashed write that nobody read does not count", "p0: w(x,1)? r(x)=null", kAll},
    {"a crashed write that nobody read does not count", "p0: w(x,1) w(x,2)? w(y,3) | p1: - - - r(y)=3 r(x)=1", kAll},
    {"a crashed write that was read counts", "p0: w(x,1)? | p1: - r(x)=1 r(x)=null", "ryw"},
    {"a crashed write that was read counts", "p0: w(x,1) w(x,2)? | p1: - - r(x)=2 r(x)=1", "wfr mr ryw"},
    {"a visible crashed write implies its session's earlier writes", "p0: w(y,1) w(x,1)? | p1: - - r(x)=1 r(y)=null",
     "wfr mr ryw"},
    {"a crashed write need not precede its session's later operations", "p0: w(x,1)? w(x,2) r(x)=2 r(x)=1", kAll},
    {"a crashed write need not precede its session's later operations",
     "p0: w(x,1)? r(x)=null w(y,1) | p1: - - - r(y)=1 r(x)=null r(x)=1", kAll},
    {"a crashed write need not precede its session's later operations",
     "p0: w(x,1) r(x)=null w(y,1) | p1: - - - r(y)=1 r(x)=null r(x)=1", "wfr mr"},
};

}  // namespace consistency
