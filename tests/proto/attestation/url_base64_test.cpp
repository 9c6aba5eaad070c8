#include "proto/attestation/dsse_envelope.h"

#include <gtest/gtest.h>

namespace quorate::attestation {
namespace {

TEST(UrlBase64, BytesHaveOneTextWithPaddingAndOneWithout) {
  const Bytes bytes{0xfb, 0xff};
  EXPECT_EQ(from_url_base64("-_8=", Padding::required).value(), bytes);
  EXPECT_EQ(from_url_base64("-_8", Padding::forbidden).value(), bytes);
  for (const char* text : {"-_8", "+_8=", "-/8=", "-_9=", " -_8="})
    EXPECT_FALSE(from_url_base64(text, Padding::required)) << text;
  for (const char* text : {"-_8=", "+_8", "-/8", "-_9", "-_8 ", "-"})
    EXPECT_FALSE(from_url_base64(text, Padding::forbidden)) << text;
}

}  // namespace
}  // namespace quorate::attestation
