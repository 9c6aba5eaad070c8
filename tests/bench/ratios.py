"""Compares two series of measurements that were taken in turn."""

import math
import statistics
from collections.abc import Iterable


def format_ratio(ours: Iterable[float], theirs: Iterable[float]) -> str:
    """The median of the rounds' ratios, with their range. From six rounds on, also the median's 95 % interval by the sign test."""
    ratios = sorted(a / b for a, b in zip(ours, theirs, strict=True))
    count = len(ratios)
    ranks = [rank for rank in range(count) if sum(math.comb(count, below) for below in range(rank + 1)) / 2**count <= 0.025]
    interval = f"95 %: {ratios[ranks[-1]]:.2f} to {ratios[-1 - ranks[-1]]:.2f}; " if ranks else ""
    return f"{statistics.median(ratios):.2f} ({interval}rounds: {ratios[0]:.2f} to {ratios[-1]:.2f})"
