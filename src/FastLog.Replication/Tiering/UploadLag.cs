namespace FastLog.Replication.Tiering;

/// <summary>The closed segments of a partition that its leader has not uploaded yet.</summary>
/// <param name="SegmentsCount">How many.</param>
/// <param name="SizeInBytes">Their bytes.</param>
/// <param name="Ms">For how long the oldest has waited under this leader.</param>
public readonly record struct UploadLag(int SegmentsCount, long SizeInBytes, long Ms);
