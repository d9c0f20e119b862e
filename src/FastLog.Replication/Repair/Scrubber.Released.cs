using System.ComponentModel;
using FastLog.Storage;

namespace FastLog.Replication.Repair;

/// <content>What released programs call here.</content>
public sealed partial class Scrubber
{
    /// <summary>Begins a pass now, which downloads nothing from the object store.</summary>
    [Obsolete("Use the overload with readsStore.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public long Verify(IEnumerable<TopicPartition> partitions, long bytesPerSecond) =>
        Verify(partitions, bytesPerSecond, readsStore: false);
}
