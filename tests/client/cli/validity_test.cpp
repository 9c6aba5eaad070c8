#include "client/operations/base/validity.h"

#include <gtest/gtest.h>

namespace quorate::operations {
namespace {

constexpr std::uint64_t now = 1'800'000'000;  // 2027-01-15 08:00:00 UTC
constexpr std::uint64_t hour = 3600;

TEST(Validity, CountsAPeriodFromNowAndBeginsAMinuteEarlier) {
  EXPECT_EQ(parse_validity("+8h", now).value(), (Validity{now - 60, now + 8 * hour}));
  EXPECT_EQ(parse_validity("+1d12h", now).value(), (Validity{now - 60, now + 36 * hour}));
  EXPECT_EQ(parse_validity("+90", now).value(), (Validity{now - 60, now + 90}));
  EXPECT_EQ(parse_validity("+1w2d3h4m5s", now)->before, now + (9 * 24 + 3) * hour + 245);
}

TEST(Validity, TakesBothEnds) {
  EXPECT_EQ(parse_validity("-5m:+1h", now).value(), (Validity{now - 300, now + hour}));
  EXPECT_EQ(parse_validity("20270115Z:20270116Z", now).value(),
            (Validity{now - 8 * hour, now + 16 * hour}));
  EXPECT_EQ(parse_validity("202701150800Z:20270115080001Z", now).value(), (Validity{now, now + 1}));
}

// date -u -d '2028-02-29 23:59:58' +%s
TEST(Validity, KnowsLeapYears) {
  EXPECT_EQ(parse_validity("20280229235958Z", now)->before, 1'835'481'598u);
  EXPECT_FALSE(parse_validity("20270229Z", now).has_value());
}

TEST(Validity, RefusesWhatMeansNothingOrSomethingElseElsewhere) {
  for (const char* text : {"",
                           "8h",
                           "+",
                           "+h",
                           "+8x",
                           "+8h:",
                           ":+8h",
                           "+-8h",
                           "always:forever",
                           "+8h:forever",
                           "forever:+8h",
                           "+8h:always",
                           "0x",
                           "0x1g:+8h",
                           "2027Z",
                           "20271301Z",
                           "202712312460Z",
                           "-8h",
                           "+1h:+1h",
                           "+2h:+1h",
                           "-2h:-1h",
                           "+99999999999999999999h",
                           "+9999999999w",
                           "+1.5s",
                           " +8h"}) {
    const Result<Validity> parsed = parse_validity(text, now);
    ASSERT_FALSE(parsed.has_value()) << text;
    EXPECT_EQ(parsed.error().code, Code::usage) << text;
  }
}

// date -d 'TZ="America/New_York" 2027-07-01 12:30' +%s
TEST(Validity, ReadsTimesWithoutAZoneAsWhoeverTypesThemDoes) {
  setenv("TZ", "America/New_York", 1);  // NOLINT(concurrency-mt-unsafe): one thread
  EXPECT_EQ(parse_validity("202707011230", now)->before, 1'814'459'400u);
  EXPECT_EQ(parse_validity("-5m:20271231", now)->before,
            parse_validity("202712310500Z", now)->before);
  unsetenv("TZ");  // NOLINT(concurrency-mt-unsafe): one thread
}

TEST(Validity, OfACertificateBeginsAtMostFiveMinutesBeforeItIsAskedFor) {
  EXPECT_EQ(parse_certificate_validity("-5m:+8h", now)->after, now - 300);
  EXPECT_EQ(parse_certificate_validity("+1h:+8h", now)->after, now + hour);
  EXPECT_EQ(parse_certificate_validity("-301:+8h", now).error().message,
            "a certificate begins at most 5 minutes before it is asked for: write -5m:+8h");
  // Others than certificates may begin whenever they like.
  EXPECT_EQ(parse_validity("always:+8h", now)->after, 0u);
}

TEST(Validity, ANumberOfWhatIsNotTakenForSeconds) {
  constexpr std::uint64_t most = 366;
  EXPECT_EQ(parse_days("90d", most).value(), 90 * 24 * hour);
  EXPECT_EQ(parse_days("90s", most).value(), 90u);
  EXPECT_EQ(parse_days("3600", most).value(), hour) << "nobody means days";
  EXPECT_EQ(parse_days("90", most).error().code, Code::usage);
  EXPECT_EQ(parse_days("20271231", most).error().code, Code::usage) << "nor a day for seconds";
}

TEST(Validity, MIsMinutesWhereSshKeygenHasItAndNothingElsewhere) {
  EXPECT_EQ(parse_validity("+6M", now)->before, now + 360);
  for (const Result<std::uint64_t>& parsed :
       {parse_period("6M"), parse_days("6M", 366), parse_end("6M", 366, now)}) {
    ASSERT_FALSE(parsed.has_value());
    EXPECT_EQ(parsed.error().message,
              "\"6M\" could be minutes or months: write 6m for minutes, and months in days, as in "
              "180d");
  }
}

TEST(Validity, AnEndIsADayOrAPeriodFromNowOn) {
  constexpr std::uint64_t most = 3653;
  const std::uint64_t new_year = now + (350 * 24 + 16) * hour;
  for (const char* text : {"20280101Z", "2028-01-01", "202801010000Z"}) {
    EXPECT_EQ(parse_end(text, most, now).value(), new_year) << text;
  }
  EXPECT_EQ(parse_end("90d", most, now).value(), now + 90 * 24 * hour);
  EXPECT_EQ(parse_end("+90d", most, now).value(), now + 90 * 24 * hour);
  for (const char* text :
       {"20260101Z", "2026-01-01", "0d", "3650", "+90", "20280101", "", "ever"}) {
    EXPECT_FALSE(parse_end(text, most, now).has_value()) << text;
  }
}

}  // namespace
}  // namespace quorate::operations
