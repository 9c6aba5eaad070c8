// Moving a segment to the archive and erasing in it, with the power cut or a sync failing at each
// operation.

#include "crypto/base/plant.h"
#include "sim/world/disk.h"
#include "tests/node/ledger/aged.h"

namespace quorate::sim {
namespace {

class ArchiveOnDisk : public ::testing::Test {
 protected:
  static constexpr std::uint64_t step = 6;

  ArchiveOnDisk() { begin_run(1); }
  void SetUp() override {
    ASSERT_TRUE(node_.open(disk_));
    testing::live_days(node_, 20);
    whole_ = testing::all_answers(node_, step).value();
    node_.close();
    saved_ = disk_.snapshot();
    ASSERT_TRUE(node_.open(disk_));
    const std::uint64_t first = disk_.operations();
    ASSERT_TRUE(age());
    operations_ = disk_.operations() - first;
    aged_ = testing::all_answers(node_, step).value();
    ASSERT_EQ(node_.ledger().archive().state().segments, 1u);
    ASSERT_EQ(aged_.texts.size(), whole_.texts.size() - 15);
  }
  void TearDown() override {
#if QUORATE_PLANT
    plant::plant(plant::Bug::none);
#endif
  }

  Status age() {
    using testing::a_day_ms;
    ledger::Aging aging(node_.store(), node_.ledger(), testing::segments_of_16);
    QUORATE_CHECK(
        testing::until_done([&] { return aging.archive_some(100 * a_day_ms, 9 * a_day_ms); }));
    return testing::until_done([&] { return aging.erase_some(100 * a_day_ms, 95 * a_day_ms); });
  }
  void go_back() {
    disk_.stop();
    node_.close();
    disk_.restore(saved_);
    ASSERT_TRUE(node_.open(disk_));
  }
  // And then finishes the work.
  bool has_lost_nothing_after(Cut cut) {
    disk_.stop();
    node_.close();
    disk_.power_cut(cut);
    if (!node_.open(disk_)) return false;
    const auto found = testing::all_answers(node_, step);
    if (!found || !(*found == whole_ || *found == aged_)) return false;
    if (!age() || !testing::verify_all(node_)) return false;
    const auto texts = disk_.read("/archive/0.texts");
    return disk_.names_in("/archive") == std::vector<std::string>{"0.leaves", "0.texts"} && texts &&
           text_of(*texts).find("person 4.") == std::string_view::npos &&
           text_of(*texts).find("person 5.") != std::string_view::npos;
  }
  // The first crash point at which something is lost; 0: none.
  std::uint64_t first_loss() {
    for (std::uint64_t point = 1; point <= operations_; ++point) {
      go_back();
      disk_.crash_at(disk_.operations() + point);
      (void)age();
      if (!has_lost_nothing_after(point % 2 == 0 ? Cut::drop : Cut::torn)) return point;
    }
    return 0;
  }

  Disk disk_{"alpha", 1};
  testing::NodeOfOne node_{"/node.db"};
  Disk::Snapshot saved_;
  std::uint64_t operations_ = 0;
  testing::AllAnswers whole_;
  testing::AllAnswers aged_;
};

TEST_F(ArchiveOnDisk, LosesNothingAtAnyCrashPoint) { EXPECT_EQ(first_loss(), 0u); }

TEST_F(ArchiveOnDisk, WritesANewFileAfterASyncHasFailed) {
  for (const std::string_view file : {"/archive/0.leaves.part", "/archive/0.texts.part"}) {
    go_back();
    disk_.set_observer([&](std::string_view written, ByteView bytes) {
      // The head of a file is written last, just before its sync.
      if (written == file && text_of(bytes).starts_with("quorate ")) disk_.fail_syncs();
    });
    EXPECT_FALSE(age());
    disk_.set_observer({});
    EXPECT_EQ(node_.ledger().archive().state().segments, 0u);
    EXPECT_TRUE(age());
    EXPECT_TRUE(has_lost_nothing_after(Cut::drop));
  }
}

#if QUORATE_PLANT
TEST_F(ArchiveOnDisk, ShowsBothPlantedBugs) {
  for (const plant::Bug bug : {plant::Bug::segment_not_synced, plant::Bug::rows_deleted_first}) {
    plant::plant(bug);
    EXPECT_NE(first_loss(), 0u) << plant::name(bug);
  }
}
#endif

}  // namespace
}  // namespace quorate::sim
