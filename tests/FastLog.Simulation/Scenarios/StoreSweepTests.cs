using FastLog.Tiering.Objects;

namespace FastLog.Simulation.Scenarios;

/// <summary>A leader deletes a duplicate upload only after comparing it, for which it needs the upload's indexes. If
/// those went first, the rest would stay in the store for ever.</summary>
public sealed class StoreSweepTests
{
    [Fact]
    public void A_listing_that_ends_within_an_upload_leaks_none_of_it() => Scenario.Run(TieredPlans.Brokers(1), s =>
    {
        s.StartTieredCluster();
        s.WriteAndUpload(3);
        var recorded = s.WriteAndUpload(3);
        var duplicate = recorded with { Id = Guid.AllBitsSet };
        var indexes = s.Objects.Of(duplicate, ObjectNames.Indexes);
        s.LeaveUpload(duplicate, copyOf: recorded);

        // The sweep below a new start reads one page: two uploads, the start's mark, and one object of the duplicate.
        s.Store.PageCountMax = 8;
        s.DeleteUploadedRecords(endOffset: 1);
        s.Expect(s.Store.List(s.Objects.Prefix, after: null)[^1] == indexes);

        s.ExpectTidyStore();
    });

    [Fact]
    public void A_deletion_that_fails_within_an_upload_leaks_none_of_it() => Scenario.Run(TieredPlans.Brokers(1), s =>
    {
        s.StartTieredCluster();
        var recorded = s.WriteAndUpload(3);
        var duplicate = recorded with { Id = Guid.AllBitsSet };
        s.LeaveUpload(duplicate, copyOf: recorded);

        // By their names, the indexes come before the batches.
        s.Store.Undeletable = s.Objects.Of(duplicate, ObjectNames.Log);
        s.Await(() => s.HasEvent("the store fails to delete"));
        s.Store.Undeletable = null;

        s.ExpectTidyStore();
    });
}
