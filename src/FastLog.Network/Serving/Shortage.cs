namespace FastLog.Network;

/// <summary>Which bounds of a <see cref="ServingContext"/> have requests that wait for them.</summary>
internal readonly record struct Shortage(bool OfArrivals, bool OfOtherArrivals, bool OfWrites, bool OfBudget);
