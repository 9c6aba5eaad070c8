// Curve over a Field, which has add, sub, mul and square, and `root_powers` where it can take several at once.
// Inside crypto/vartime only.

#pragma once

#include "crypto/vartime/power.h"
#include "crypto/vartime/schedule.h"

namespace quorate::vartime {

template <typename Field>
class Formulas final : public Curve, Field {
  using Field::add, Field::sub, Field::mul, Field::square;

 public:
  std::optional<Decoded> decode(const Encoding& encoding) const override {
    if (!is_reduced(encoding)) return std::nullopt;
    const Element yy = square(y_of(encoding));
    const Element numerator = sub(yy, one);
    if (numerator == zero)
      return is_odd(encoding) ? std::nullopt : std::optional(Decoded{encoding, {}});
    const Element product = times(numerator, add(times(d, yy), one));
    Element root = power(product);
    if (!make_inverse_root(root, product)) return std::nullopt;
    return Decoded{encoding, signed_as(encoding, times(numerator, root))};
  }

  // Without a multiplication by L. The group is Z/8 x Z/L. On the Montgomery form v² = u³ + Au² + u a point is a double
  // just if u = (1+y)/(1-y) is a square, that is, if both halves of x² = (1-y²)/(-1-dy²) are. Then it is the image of a
  // point (X, Y) of the 2-isogenous curve Y² = X(X-A-2)(X-A+2), with X = A + 2u + 2v/√u and Y = 2X√u. That group has
  // the part Z/2 x Z/4, and the Tate pairing with one of its points of order 4 is 1 just for those whose image has odd order. It
  // is the quartic character of (Y - slope·(X-A-2))² / (X-A-2).
  bool decode_prime_order(std::span<Decoded> points) const override {
    std::vector<Element> halves;
    halves.reserve(2 * points.size());
    for (const Decoded& point : points) {
      if (!is_reduced(point.encoding)) return false;
      const Element yy = square(y_of(point.encoding));
      halves.push_back(sub(one, yy));
      halves.push_back(sub(zero, add(times(d, yy), one)));
    }
    std::vector<Element> roots = powers(halves);
    for (std::size_t i = 0; i < roots.size(); ++i) {
      if (!make_inverse_root(roots[i], halves[i])) return false;
    }
    std::vector<Element> pairings(points.size());
    for (std::size_t i = 0; i < points.size(); ++i) {
      const Element above = times(roots[2 * i], halves[2 * i]);
      points[i].x = signed_as(points[i].encoding, times(above, roots[2 * i + 1]));
      pairings[i] =
          pairing(y_of(points[i].encoding), above, times(roots[2 * i + 1], halves[2 * i + 1]));
    }
    roots = powers(pairings);
    for (std::size_t i = 0; i < roots.size(); ++i) {
      if (times(square(roots[i]), pairings[i]) != one) return false;
    }
    return true;
  }

  bool find_each_x(std::span<Decoded> points) const override {
    std::vector<Element> numerators(points.size());
    std::vector<Element> products(points.size());
    for (std::size_t i = 0; i < points.size(); ++i) {
      const Element yy = square(y_of(points[i].encoding));
      numerators[i] = sub(yy, one);
      products[i] = times(numerators[i], add(times(d, yy), one));
    }
    std::vector<Element> roots = powers(products);
    for (std::size_t i = 0; i < points.size(); ++i) {
      if (!make_inverse_root(roots[i], products[i])) return false;
      points[i].x = signed_as(points[i].encoding, times(numerators[i], roots[i]));
    }
    return true;
  }

  bool has_small_order(const Decoded& point) const override {
    Extended multiple = extended(point);
    double_up(multiple, 2);
    return multiple.x == zero;  // of order 1 or 2
  }

  std::shared_ptr<const Table> table_of(const Decoded& point, TableSize size) const override {
    auto table = std::make_shared<Table>(size);
    const std::span<Addend> all(table->rows);
    Extended shifted = extended(point);
    for (std::size_t at = 0; at < all.size(); at += table->multiples) {
      odd_multiples(shifted, all.subspan(at, table->multiples));
      double_up(shifted, table->stride);
    }
    // One inversion for all.
    std::vector<Element> before = {one};
    for (const Addend& addend : all) before.push_back(times(before.back(), addend.z));
    Element rest = times(two, inverse(before.back()));
    for (std::size_t i = all.size(); i-- > 0;) {
      const Element factor = times(rest, before[i]);
      rest = times(rest, all[i].z);
      all[i] = {times(all[i].sum, factor), times(all[i].difference, factor), times(all[i].t, factor), two};
    }
    return table;
  }

  Decoded sum(std::span<const Term> terms) const override {
    constexpr std::size_t usual_multiples = 8;
    std::vector<Addend> multiples;
    Schedule schedule(terms.size());
    for (const Term& term : terms) {
      if (term.table != nullptr) {
        schedule.add(term.scalar, *term.table);
        continue;
      }
      // For all terms at once, since the schedule points into it.
      multiples.reserve(terms.size() * usual_multiples);
      const Element scalar = number_in(term.scalar);
      const std::size_t count =
          (scalar.limb[1] | scalar.limb[2] | scalar.limb[3]) == 0 ? 1 : usual_multiples;
      multiples.resize(multiples.size() + count);
      odd_multiples(extended(term.point), std::span(multiples).last(count));
      schedule.add(term.scalar, std::span(multiples).last(count));
    }
    const Extended total = follow(schedule);
    const Element z_inverse = inverse(total.z);
    Decoded out{canonical(times(total.y, z_inverse)), canonical(times(total.x, z_inverse))};
    out.encoding[31] |= static_cast<std::uint8_t>(out.x[0] << 7);
    return out;
  }

  std::array<Element, 5> field_operations(const Element& a, const Element& b) const override {
    return {add(a, b), sub(a, b), times(a, b), square(a), powers({b, b, a})[2]};
  }

 private:
  // x = X/Z, y = Y/Z, xy = T/Z: RFC 8032 section 5.1.4, whose formulas hold for all points.
  struct Extended {
    Element x, y, z, t;
  };

  static constexpr Element zero{}, one{{1}}, two{{2}};
  static constexpr Element d{
      {0x75eb4dca135978a3, 0x00700a4d4141d8ab, 0x8cc740797779e898, 0x52036cee2b6ffe73}};
  static constexpr Element twice_d{
      {0xebd69b9426b2f159, 0x00e0149a8283b156, 0x198e80f2eef3d130, 0x2406d9dc56dffce7}};
  static constexpr Element root_of_minus_one{
      {0xc4ee1b274a0ea0b0, 0x2f431806ad2fe478, 0x2b4d00993dfbd7a7, 0x2b8324804fc1df0b}};

  // mul() for where its size matters more than a call.
  [[gnu::noinline]] static Element times(const Element& a, const Element& b) { return mul(a, b); }

  [[gnu::noinline]] static Element squares_times(const Element& a, int squarings,
                                                 const Element& b) {
    Element raised = a;
    for (int i = 0; i < squarings; ++i) raised = square(raised);
    return times(raised, b);
  }
  static Element power(const Element& a) { return root_power(a, squares_times); }
  static Element inverse(const Element& a) {
    return squares_times(power(a), 3, squares_times(a, 1, a));
  }

  static std::vector<Element> powers(std::vector<Element> all) {
    std::span<Element> rest(all);
    if constexpr (requires { Field::root_powers(rest); }) {
      while (rest.size() > 1) rest = rest.subspan(Field::root_powers(rest));
    }
    for (Element& a : rest) a = power(a);
    return all;
  }

  // From power(a) to 1/√a. False where a is zero, or no square.
  static bool make_inverse_root(Element& root, const Element& a) {
    const Element character = squares_times(root, 1, a);
    if (character == one) return true;
    root = times(root, root_of_minus_one);
    return add(character, one) == zero;
  }

  // Up to fourth powers. `above` and `below` are roots of 1 - y² and -1 - dy².
  static Element pairing(const Element& y, const Element& above, const Element& below) {
    // 2√(-A-2); and √(A+2) - 2, of the tangent at the point of order 4.
    constexpr Element scale{
        {0x98dc0955fe8afc0c, 0x8b43a7a296fa3505, 0xa4f611b807f89efd, 0x1e4ddbe8c1400d77}};
    constexpr Element slope{
        {0xe9a248ef9c884413, 0x635a11c7284a9363, 0xc21fa77ad7f4a6ef, 0x6be4f497f9a9c2af}};
    const Element z = sub(one, y);
    const Element shifted = add(times({{4}}, y), times(scale, below));  // (X-A-2)·z
    const Element x = add(shifted, times({{486'664}}, z));              // X·z
    const Element both = times(shifted, z);
    const Element tangent = sub(times(add(above, above), x), times(slope, both));
    return squares_times(times(tangent, shifted), 1, both);
  }

  static bool is_odd(const Encoding& encoding) { return encoding[31] >= 0x80; }
  static Element y_of(const Encoding& encoding) {
    Element y = number_in(encoding);
    y.limb[3] &= ~top_bit;
    return y;
  }
  static bool is_reduced(Encoding encoding) {
    encoding[31] &= 0x7f;
    return canonical(number_in(encoding)) == encoding;
  }
  static ByteArray<32> signed_as(const Encoding& encoding, const Element& x) {
    const ByteArray<32> bytes = canonical(x);
    return (bytes[0] % 2 == 1) == is_odd(encoding) ? bytes : canonical(sub(zero, x));
  }

  // The sign is the encoding's: with its top bit flipped, a Decoded is the negative.
  static Extended extended(const Decoded& point) {
    const Element x = number_in(signed_as(point.encoding, number_in(point.x)));
    const Element y = y_of(point.encoding);
    return {x, y, one, times(x, y)};
  }
  static Addend addend_of(const Extended& p) {
    return {add(p.y, p.x), sub(p.y, p.x), times(p.t, twice_d), add(p.z, p.z)};
  }

  // Needs no T, and leaves one.
  [[gnu::noinline]] static void double_up(Extended& p, std::size_t doublings) {
    while (doublings-- > 0) {
      const Element a = square(p.x);
      const Element b = square(p.y);
      const Element c = square(p.z);
      const Element sum_squared = square(add(p.x, p.y));
      const Element h = add(a, b);
      const Element g = sub(a, b);
      const Element f = add(add(c, c), g);
      const Element e = sub(h, sum_squared);
      p.y = mul(g, h);
      p.x = mul(e, f);
      p.z = mul(f, g);
      if (doublings == 0) p.t = mul(e, h);
    }
  }

  // Leaves a T only if another step follows.
  [[gnu::noinline]] static void take_step(Extended& p, const Schedule::Step& step) {
    const Addend& q = *step.addend;
    // By index, not by a branch, which no processor could guess.
    const std::size_t swapped = step.is_negative ? 1 : 0;
    const Element* const factors[2] = {&q.difference, &q.sum};
    const Element a = mul(sub(p.y, p.x), *factors[swapped]);
    const Element b = mul(add(p.y, p.x), *factors[1 - swapped]);
    const Element zz = step.is_affine ? add(p.z, p.z) : mul(p.z, q.z);
    const Element c = mul(p.t, q.t);
    const Element e = sub(b, a);
    const Element h = add(b, a);
    const Element f_and_g[2] = {sub(zz, c), add(zz, c)};
    if (step.next != 0) p.t = mul(e, h);
    p.x = mul(e, f_and_g[swapped]);
    p.y = mul(h, f_and_g[1 - swapped]);
    p.z = mul(f_and_g[0], f_and_g[1]);
  }

  static void odd_multiples(Extended p, std::span<Addend> out) {
    out[0] = addend_of(p);
    if (out.size() == 1) return;
    Extended doubled = p;
    double_up(doubled, 1);
    const Addend twice = addend_of(doubled);
    for (Addend& multiple : out.subspan(1)) {
      take_step(p, {.addend = &twice, .next = 1, .is_negative = false, .is_affine = false});
      multiple = addend_of(p);
    }
  }

  static Extended follow(const Schedule& schedule) {
    Extended total{zero, one, one, zero};
    std::size_t last = 0;  // the position of the steps before
    for (std::size_t at = schedule.first.size(); at-- > 0;) {
      if (schedule.first[at] == 0) continue;
      if (last > at) double_up(total, last - at);
      last = at;
      for (auto step = schedule.first[at]; step != 0; step = schedule.steps[step].next)
        take_step(total, schedule.steps[step]);
    }
    double_up(total, last);
    return total;
  }
};

}  // namespace quorate::vartime
