using FastLog.Client;
using FastLog.Interop.Chaos;
using FastLog.Interop.Cluster;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;

namespace FastLog.Interop.Failover;

/// <summary>What a cluster does only when it takes a node for failed. It is counted in the metadata log, which misses
/// nothing that is over between two looks.</summary>
internal readonly record struct Upheavals(int LeaderChanges, int Fencings, int IsrShrinks, int Elections)
{
    private const int SameLeader = -2;
    private const int Fenced = 1;

    /// <summary>Those since a moment at which every partition was in sync on all nodes.</summary>
    public static async Task<Upheavals> SinceAsync(ServerCluster cluster, QuorumDescription before)
    {
        var now = await cluster.Admin.DescribeQuorumAsync();
        var records = ReplicaFiles.Segments(cluster.Node(now.LeaderId), "__cluster_metadata", 0)
            .SelectMany(segment => Decode(File.ReadAllBytes(segment), before.HighWatermark));
        return Count(records, cluster.Nodes.Count) with { Elections = now.LeaderEpoch - before.LeaderEpoch };
    }

    /// <summary>Those in records of the metadata log, before which every ISR had so many replicas.</summary>
    public static Upheavals Count(IEnumerable<IMetadataRecord> records, int replicasCount)
    {
        var (leaderChanges, fencings, shrinks) = (0, 0, 0);
        var inSyncCounts = new Dictionary<(Guid, int), int>();
        foreach (var record in records)
        {
            fencings += record is FenceBrokerRecord or BrokerRegistrationChangeRecord { Fenced: Fenced } ? 1 : 0;
            leaderChanges += record is PartitionChangeRecord { Leader: not SameLeader } ? 1 : 0;
            if (record is PartitionChangeRecord { Isr: { } isr } change)
            {
                var partition = (change.TopicId, change.PartitionId);
                shrinks += isr.Count < inSyncCounts.GetValueOrDefault(partition, replicasCount) ? 1 : 0;
                inSyncCounts[partition] = isr.Count;
            }
        }

        return new Upheavals(leaderChanges, fencings, shrinks, Elections: 0);
    }

    /// <inheritdoc/>
    public override string ToString() =>
        $"{LeaderChanges} leader changes, {Fencings} fencings, {IsrShrinks} ISR shrinks, {Elections} quorum elections";

    private static List<IMetadataRecord> Decode(ReadOnlySpan<byte> segment, long fromOffset)
    {
        var records = new List<IMetadataRecord>();
        while (RecordBatchHeader.TryRead(segment, out var header)
            && header.BatchLength > 0 && header.TotalSizeInBytes <= segment.Length)
        {
            var size = (int)header.TotalSizeInBytes;
            if (!header.IsControl && header.BaseOffset >= fromOffset)
            {
                foreach (var record in new RecordBatchView(segment[..size]))
                {
                    records.Add(MetadataRecordSerde.Decode(record.Value.ToArray().AsMemory()));
                }
            }

            segment = segment[size..];
        }

        return records;
    }
}
