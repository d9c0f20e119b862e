using FastLog.Simulation.Tiering;

namespace FastLog.Simulation.Scenarios;

/// <summary>The controllers of a tiered cluster come back from an older copy.</summary>
public sealed class OldMetadataTests
{
    [Fact]
    public void Deleted_offsets_without_a_mark_in_the_store_become_a_gap() => Scenario.Run(TieredPlans.Brokers(1), s =>
    {
        s.StartTieredCluster();
        s.WriteAndUpload(3);
        var backup = new ClusterCopy(s.Cluster);

        // Any leader may leave one unrecorded upload, so only the epochs on the disk show that the copy is old.
        s.WriteAndUpload(3);
        while (s.Partition.LeaderEpoch < 6)
        {
            s.Stop(1);
            s.Start(1);
            s.AwaitLeader(1, inSync: [1]);
            s.Await(() => !s.AwaitsStore(1));
        }

        s.Write(6);
        s.Store.Weather = StoreWeather.Calm with { RefusalChance = 1 };
        s.DeleteRecords(endOffset: 8);
        s.Await(() => s.LogOf(1)!.LogStartOffset == 8);
        var next = s.ReplaceControllers(backup);
        s.Expect(s.Store.Find(s.Objects.OfStart(8)) is null);
        s.Store.Weather = StoreWeather.Calm;

        next.Start(101, 1);
        next.Await(() => next.Partition.LeaderEpoch > s.Partition.LeaderEpoch);
        next.AwaitLeader(1, inSync: [1]);
        next.Await(() => !next.AwaitsStore(1));

        next.Expect(next.WriteAndUpload(1).FirstOffset >= 8);
        next.Expect(next.Uploads.Segments.Exists(one => one is { IsGap: true, FirstOffset: 6, EndOffset: 8 }));
    });
}
