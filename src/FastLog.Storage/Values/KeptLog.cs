namespace FastLog.Storage;

/// <summary>How sure it is that a kept log has all that its replica had acknowledged. The numbers are stored.</summary>
public enum CopyTrust
{
    /// <summary>It may lack its end: it was not synced when its broker crashed.</summary>
    Unproven = 0,

    /// <summary>It was synced, and has been recovered after a crash.</summary>
    Recovered = 1,

    /// <summary>Its broker has not crashed since it served the log.</summary>
    Certain = 2,
}

/// <summary>The closed log of a deleted topic, with all that the directory's checkpoints said of it.</summary>
/// <param name="Folder">The name of its folder.</param>
/// <param name="TopicId">The id that its topic had.</param>
/// <param name="Index">Its partition.</param>
/// <param name="Trust">How sure its end is.</param>
/// <param name="SizeInBytes">Of its segments' files, by which a missing one is noticed.</param>
/// <param name="LastEpoch">The leader epoch of its last record; -1 for none.</param>
/// <param name="StartOffset">Its first offset.</param>
/// <param name="EndOffset">The offset after its last record.</param>
/// <param name="HighWatermark">How far it was known to be committed. A crash may have left it shorter.</param>
/// <param name="CleanedOffset">Where its last compaction ended.</param>
/// <param name="TombstonesGoneBelow">Below which offset a replica may have removed tombstones.</param>
/// <param name="UntieredStart">Its start from before its topic was tiered; 0 for none.</param>
public sealed record KeptLog(
    string Folder,
    Guid TopicId,
    int Index,
    CopyTrust Trust,
    long SizeInBytes,
    int LastEpoch,
    long StartOffset,
    long EndOffset,
    long HighWatermark,
    long CleanedOffset,
    long TombstonesGoneBelow,
    long UntieredStart);
