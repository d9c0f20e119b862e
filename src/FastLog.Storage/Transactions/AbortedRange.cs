namespace FastLog.Storage.Transactions;

/// <summary>An aborted transaction from its first record to its marker.</summary>
/// <param name="ProducerId">Whose transaction it was.</param>
/// <param name="FirstOffset">Its first offset.</param>
/// <param name="LastOffset">Its marker's offset.</param>
public readonly record struct AbortedRange(long ProducerId, long FirstOffset, long LastOffset);
