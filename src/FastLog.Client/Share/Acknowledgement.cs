namespace FastLog.Client.Share;

/// <summary>What the broker is to be told about a range of acquired offsets.</summary>
/// <param name="Acquisition">The fetch that acquired them.</param>
/// <param name="FirstOffset">The first of them.</param>
/// <param name="LastOffset">The last of them.</param>
/// <param name="Type">An <see cref="AcknowledgeType"/>, <see cref="Gap"/> or <see cref="Renew"/>.</param>
/// <param name="Record">The record to confirm afterwards, if any.</param>
internal readonly record struct Acknowledgement(
    Acquisition Acquisition, long FirstOffset, long LastOffset, sbyte Type, ShareRecord? Record = null)
{
    /// <summary>The offsets hold no record: compaction removed it, or it is the marker of a transaction.</summary>
    public const sbyte Gap = 0;

    /// <summary>The lock starts again.</summary>
    public const sbyte Renew = 4;
}
