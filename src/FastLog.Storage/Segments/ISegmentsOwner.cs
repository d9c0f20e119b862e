using System.Collections.Immutable;

namespace FastLog.Storage;

/// <summary>What bytes that were read earlier ask of their log.</summary>
internal interface ISegmentsOwner
{
    /// <summary>Whether the log still has these segments, and is not being cut.</summary>
    bool IsUncutSince(ImmutableArray<LogSegment> segments);
}
