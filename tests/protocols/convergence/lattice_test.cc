// Lattices: values that merge to the same result on every node, and records made of such values.
#include "protocols/convergence/lattice.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <set>
#include <string>

#include "protocols/core/text.h"
#include "protocols/core/wire.h"
#include "tests/harness/merge_laws.h"
#include "tests/harness/stamps.h"

namespace convergence::lattice_test {
namespace {

using harness::AnyBelow;
using harness::At;
using harness::Joined;

using Register = LastWritten<std::string>;

TEST(LastWritten, LaterWriteWinsInEitherOrder) {
  const Register early{At(1, 2), "early"}, late{At(2, 1), "late"};
  EXPECT_EQ(Joined(early, late), late);
  EXPECT_EQ(Joined(late, early), late);
}

TEST(LastWritten, TiesAreBrokenByNodeThenByDot) {
  const Register one{At(1, 1), "one"}, two{At(1, 2), "two"};
  EXPECT_EQ(Joined(one, two), two);
  EXPECT_EQ(Joined(two, one), two) << "if the second argument won ties, replicas would swap forever";
  const Register first{At(1, 1, 1), "first"}, second{At(1, 1, 2), "second"};
  EXPECT_EQ(Joined(second, first), second);
}

TEST(LastWritten, ConvergesDespiteAReusedStamp) {
  const Register a{At(1, 1), "a"}, b{At(1, 1), "b"};
  EXPECT_EQ(Joined(a, b), Joined(b, a));
}

TEST(LastWritten, AnyWriteBeatsAnUnwrittenRegister) {
  const Register something{At(0, 0, 1), "something"};
  EXPECT_EQ(Joined(Register{}, something), something);
  EXPECT_EQ(Joined(something, Register{}), something);
}

TEST(Max, JoinKeepsTheHigherValue) {
  EXPECT_EQ(Joined(Max<int>{3}, Max<int>{5}).value, 5);
  EXPECT_EQ(Joined(Max<int>{5}, Max<int>{3}).value, 5);
}

TEST(SetOnce, EqualClaimsDoNotContradict) {
  SetOnce<int> a, b;
  EXPECT_EQ(a.value(), std::nullopt);
  a.Claim(7);
  b.Claim(7);
  a.Join(b);
  EXPECT_EQ(a.value(), 7);
  EXPECT_FALSE(a.Contradicted());
}

TEST(SetOnce, RecordsContradictingClaims) {
  SetOnce<int> a, b, c;
  a.Claim(7);
  b.Claim(5);
  c.Claim(9);
  const auto all = Joined(Joined(c, a), b);
  EXPECT_EQ(all.value(), 5);
  EXPECT_TRUE(all.Contradicted());
  EXPECT_EQ(core::Text(all.claims), "[5 7]") << "two claims prove a contradiction, so no more are kept";
  EXPECT_TRUE(all.Covers(c));
  EXPECT_FALSE(Joined(a, c).Covers(b));
}

TEST(MapOf, AbsentKeyEqualsTheLeastValue) {
  MapOf<int, Max<int>> zero, nothing;
  zero.JoinAt(1, {0});
  EXPECT_EQ(zero, nothing) << "an absent entry equals 0";
  zero.entries[1];  // as malformed input might decode
  EXPECT_TRUE(nothing.Covers(zero));
  EXPECT_EQ(Joined(nothing, zero), nothing);
  zero.JoinAt(1, {4});
  EXPECT_FALSE(nothing.Covers(zero));
  EXPECT_EQ(Joined(zero, nothing), zero);
}

// --- all lattices, and a record that combines them ----------------------------------------------------

struct Record {
  Register name;
  Max<int> highest;
  SetOnce<int> start;
  AddOnlySet<int> tags;
  MapOf<int, Register> fields;
  clocks::CausalContext known;
  bool operator==(const Record&) const = default;

  void Join(const Record& other) { JoinFields(*this, other); }
  bool Covers(const Record& other) const { return FieldsCover(*this, other); }
};
static_assert(Mergeable<Record> && !Mergeable<int>);

// A register with unique stamps: the value is a function of the stamp.
Register AnyRegister() {
  if (AnyBelow(4) == 0) return {};
  const auto time = AnyBelow(3);
  const auto node = AnyBelow<std::uint32_t>(2);
  const auto number = 1 + AnyBelow<std::uint64_t>(2);
  return {At(time, node, number), core::Text(At(time, node, number))};
}
// A register whose stamp may be reused for different values.
Register AnyRegisterOfLiars() { return {At(AnyBelow(2), 0), std::string(1, static_cast<char>('a' + AnyBelow(3)))}; }
SetOnce<int> AnySetOnce() {
  SetOnce<int> once;
  for (int i = AnyBelow(4); i > 0; --i) once.Claim(AnyBelow(4));
  return once;
}
AddOnlySet<int> AnySet() {
  AddOnlySet<int> set;
  for (int i = AnyBelow(4); i > 0; --i) set.Add(AnyBelow(4));
  return set;
}
MapOf<int, Register> AnyMap() {
  MapOf<int, Register> map;
  for (int i = AnyBelow(4); i > 0; --i) map.JoinAt(AnyBelow(3), AnyRegister());
  return map;
}
Record AnyRecord() {
  Record record{AnyRegister(), {AnyBelow(3)}, AnySetOnce(), AnySet(), AnyMap(), {}};
  for (int i = AnyBelow(4); i > 0; --i) record.known.Add({core::NodeId{AnyBelow(2u)}, 1 + AnyBelow<std::uint64_t>(4)});
  return record;
}

template <class Any>
void ExpectJoin(Any&& any) {
  harness::ForEachCase(20, [&any] { harness::ExpectMergeLaws(any(), any(), any()); });
}

TEST(Lattice, EachFieldOfARecordHasItsOwnWinner) {
  Record one{{At(2, 1), "one"}, {9}, {}, {{1, 2}}, {}, {}}, two{{At(1, 2), "two"}, {5}, {}, {{3}}, {}, {}};
  one.fields.JoinAt(1, {At(1, 1), "old"});
  two.fields.JoinAt(1, {At(2, 2), "new"});
  const Record both = Joined(one, two);
  EXPECT_EQ(both, Joined(two, one)) << "the join is commutative";
  EXPECT_EQ(both.name.value, "one");
  EXPECT_EQ(both.highest.value, 9);
  EXPECT_EQ(both.tags.elements, (core::Set<int>{1, 2, 3}));
  EXPECT_EQ(both.fields.entries.at(1).value, "new");
  EXPECT_FALSE(one.Covers(two)) << "covering the name and the maximum is not enough";
  EXPECT_FALSE(two.Covers(one));
  EXPECT_TRUE(both.Covers(one) && both.Covers(two) && both.Covers(both));
}

TEST(Lattice, CoversFollowsTheLatticeOrder) {
  const Register early{At(1, 1), "early"}, late{At(2, 1), "late"};
  EXPECT_TRUE(late.Covers(early) && late.Covers(late) && !early.Covers(late));
  EXPECT_TRUE(Max<int>{2}.Covers({1}) && Max<int>{2}.Covers({2}) && !Max<int>{1}.Covers({2}));
  const AddOnlySet<int> more{{1, 2}}, less{{3}};
  EXPECT_TRUE(more.Covers(more) && !more.Covers(less) && !less.Covers(more));
}

RC_GTEST_PROP(Lattice, LastWrittenObeysTheMergeLaws, ()) { ExpectJoin(AnyRegister); }
RC_GTEST_PROP(Lattice, LastWrittenObeysTheMergeLawsWithReusedStamps, ()) { ExpectJoin(AnyRegisterOfLiars); }
RC_GTEST_PROP(Lattice, MaxObeysTheMergeLaws, ()) {
  ExpectJoin([] { return Max<int>{AnyBelow(4)}; });
}
RC_GTEST_PROP(Lattice, SetOnceObeysTheMergeLaws, ()) { ExpectJoin(AnySetOnce); }
RC_GTEST_PROP(Lattice, AddOnlySetObeysTheMergeLaws, ()) { ExpectJoin(AnySet); }
RC_GTEST_PROP(Lattice, MapOfObeysTheMergeLaws, ()) { ExpectJoin(AnyMap); }
RC_GTEST_PROP(Lattice, RecordObeysTheMergeLaws, ()) { ExpectJoin(AnyRecord); }

RC_GTEST_PROP(Lattice, ARecordMergesEachFieldByItself, ()) {
  const Record a = AnyRecord(), b = AnyRecord(), ab = Joined(a, b);
  RC_ASSERT(ab.name == Joined(a.name, b.name));
  RC_ASSERT(ab.highest == Joined(a.highest, b.highest));
  RC_ASSERT(ab.start == Joined(a.start, b.start));
  RC_ASSERT(ab.tags == Joined(a.tags, b.tags));
  RC_ASSERT(ab.fields == Joined(a.fields, b.fields));
  RC_ASSERT(ab.known == Joined(a.known, b.known));
}

RC_GTEST_PROP(Lattice, RecordsSurviveEncodingAndDecoding, ()) {
  const Record record = AnyRecord();
  Record read;
  RC_ASSERT(core::FromWire(core::ToWire(record), read));
  RC_ASSERT(read == record);
}

}  // namespace
}  // namespace convergence::lattice_test
