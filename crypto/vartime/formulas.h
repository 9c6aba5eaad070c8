// Implements `Curve` once for all field implementations. The curve is -x² + y² = 1 + dx²y². `Field`
// provides `add`, `sub`, `mul` and `square`, and optionally `root_powers`, which applies
// `root_power()` to several elements at once. Internal to crypto/vartime.

#pragma once

#include "crypto/vartime/power.h"
#include "crypto/vartime/schedule.h"

namespace quorate::vartime {

template <typename Field>
class Formulas final : public Curve, Field {
  using Field::add, Field::sub, Field::mul, Field::square;

 public:
  // Solves x² = n/m, with n = y² - 1 and m = dy² + 1, as x = n/√(nm). That takes one
  // exponentiation.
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

  // Tests subgroup membership without the cost of a multiplication by L. The curve's group is Z/8 x
  // Z/L, and the test has two steps.
  //
  // First, the point must be twice another point. On the Montgomery form v² = u³ + Au² + u, that
  // holds exactly if u = (1+y)/(1-y) is a square. Equivalently, both the numerator and the
  // denominator of x² = (1-y²)/(-1-dy²) must be squares. `halves` holds these two for each point.
  // The identity fails here, because its numerator is zero.
  //
  // Second, such a point is the image of a point (X, Y) on the 2-isogenous curve Y² =
  // X(X-A-2)(X-A+2), where X = A + 2u + 2v/√u and Y = 2X√u. The 2-part of that curve's group is Z/2
  // x Z/4. The Tate pairing of (X, Y) with a fixed point of order 4 is 1 exactly if the image has
  // odd order. That pairing is the quartic character of (Y - slope·(X-A-2))² / (X-A-2).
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
    return multiple.x == zero;  // 4·point has order 1 or 2
  }

  std::shared_ptr<const Table> table_of(const Decoded& point, TableSize size) const override {
    auto table = std::make_shared<Table>(size);
    const std::span<Addend> all(table->rows);
    Extended shifted = extended(point);
    for (std::size_t at = 0; at < all.size(); at += table->multiples) {
      odd_multiples(shifted, all.subspan(at, table->multiples));
      double_up(shifted, table->stride);
    }
    // Normalize all entries to Z = 1 with a single inversion (Montgomery's trick).
    std::vector<Element> before = {one};
    for (const Addend& addend : all) before.push_back(times(before.back(), addend.z));
    Element rest = times(two, inverse(before.back()));
    for (std::size_t i = all.size(); i-- > 0;) {
      const Element factor = times(rest, before[i]);
      rest = times(rest, all[i].z);
      all[i] = {times(all[i].sum, factor), times(all[i].difference, factor),
                times(all[i].t, factor), two};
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
      // Reserve space for all terms. The schedule points into this vector, so it must not
      // reallocate.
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
  // Extended coordinates, with x = X/Z, y = Y/Z and xy = T/Z. The formulas of RFC 8032 section
  // 5.1.4 are complete, so no point needs special handling.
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

  // An out-of-line `mul()`, for places where code size matters more than call overhead.
  [[gnu::noinline]] static Element times(const Element& a, const Element& b) { return mul(a, b); }

  // Returns a^(2^squarings)·b.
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

  // Turns `root` from `power(a)` into 1/√a. Returns false if `a` is zero or not a square.
  static bool make_inverse_root(Element& root, const Element& a) {
    const Element character = squares_times(root, 1, a);
    if (character == one) return true;
    root = times(root, root_of_minus_one);
    return add(character, one) == zero;
  }

  // Returns the value whose quartic character `decode_prime_order()` tests, up to a factor that is
  // a fourth power. `above` and `below` are square roots of 1 - y² and -1 - dy².
  static Element pairing(const Element& y, const Element& above, const Element& below) {
    // `scale` is 2√(-A-2). `slope` is √(A+2) - 2, the slope of the tangent at the point of order 4.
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
  // Returns x or -x, whichever matches the sign bit of `encoding`.
  static ByteArray<32> signed_as(const Encoding& encoding, const Element& x) {
    const ByteArray<32> bytes = canonical(x);
    return (bytes[0] % 2 == 1) == is_odd(encoding) ? bytes : canonical(sub(zero, x));
  }

  // Takes the sign of x from the encoding, so callers can negate a `Decoded` by flipping that bit.
  static Extended extended(const Decoded& point) {
    const Element x = number_in(signed_as(point.encoding, number_in(point.x)));
    const Element y = y_of(point.encoding);
    return {x, y, one, times(x, y)};
  }
  static Addend addend_of(const Extended& p) {
    return {add(p.y, p.x), sub(p.y, p.x), times(p.t, twice_d), add(p.z, p.z)};
  }

  // Doubles `p` repeatedly. Doubling does not read T, so only the last iteration computes it.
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

  // Adds the step's point to `p`, or subtracts it. T is updated only if another addition follows
  // directly, because a doubling does not need it.
  [[gnu::noinline]] static void take_step(Extended& p, const Schedule::Step& step) {
    const Addend& q = *step.addend;
    // Select by index for speed: a branch on the digit's sign would be unpredictable.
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

  // Fills `out` with p, 3p, 5p, ...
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

  // Executes the schedule by double-and-add, from the highest bit position down.
  static Extended follow(const Schedule& schedule) {
    Extended total{zero, one, one, zero};
    std::size_t last = 0;  // bit position of the previous additions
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
