namespace FastLog.Iceberg.State;

/// <summary>Says that deleted keys of encrypted tokens may still be readable in the ledger's topic.</summary>
/// <param name="DeletedMs">When they were deleted.</param>
internal sealed record KeyErasure(long DeletedMs);
