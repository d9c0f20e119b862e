using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Raft.Log;
using FastLog.Raft.Quorum;
using FastLog.Records;
using FastLog.Storage;
using FastLog.Storage.Inspection;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Raft.Tests.Log;

public sealed class MetadataSnapshotTests
{
    private const string LogPath = "/data/__cluster_metadata-0";
    private const string FiftyName = "00000000000000000050-0000000007.checkpoint";

    private readonly SimulatedFileSystem _files = new(seed: 1);
    private readonly LogRecorder _recorder = new();

    [Fact]
    public async Task A_log_behind_its_snapshot_goes_on_from_there()
    {
        await PrepareAsync(0, _ => default);
        WriteSnapshot(FiftyName, ["one", "two"]);
        var (end, epoch) = await OpenAsync();
        Assert.Equal(["snapshot 50/7 one two", "caught up"], _recorder.Events);
        // The leader's first batch follows what the snapshot stands for, in a later epoch.
        Assert.Equal((51, 8), (end, epoch));
    }

    [Fact]
    public async Task What_the_log_holds_behind_the_snapshot_is_replayed_after_it()
    {
        await PrepareAsync(
            40,
            node => node.AppendAsync([.. Enumerable.Range(0, 15).Select(i => $"t{i}")]));
        WriteSnapshot(FiftyName, ["all"]);
        await OpenAsync();
        Assert.Equal("snapshot 50/7 all", _recorder.Events[0]);
        // Offset 40 is the batch that began the epoch; the fifteen records follow, nine of them told by the snapshot.
        Assert.Equal(Enumerable.Range(9, 6).Select(i => $"{i + 41}/2 t{i}"), _recorder.Events.Skip(1).SkipLast(1));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(13)]
    [InlineData(30)]
    [InlineData(31)]
    public async Task An_unopened_log_shows_the_head_of_its_snapshot_and_what_follows_it(int snapshotOffset)
    {
        // Large enough for an index entry every few batches. Offset 0 begins the epoch.
        string[] topics = [.. Enumerable.Range(1, 30).Select(offset => $"{offset}".PadRight(1_500, 't'))];
        await PrepareAsync(0, async node =>
        {
            foreach (var topic in topics)
            {
                await node.AppendAsync(topic);
            }

            return 0;
        });
        WriteSnapshot($"{snapshotOffset:D20}-0000000001.checkpoint", ["head", "rest"]);
        List<byte[]> values = [];

        new UnopenedLog(_files, value => values.Add(value.ToArray())).ReadLog("/data");

        Assert.Equal(
            topics.Skip(snapshotOffset - 1).Prepend("head").Select(topic => LogRecorder.Record(topic).ToArray()),
            values);
    }

    [Fact]
    public async Task An_unopened_log_shows_all_of_its_snapshot_to_whoever_asks()
    {
        await PrepareAsync(0, _ => default);
        WriteSnapshot(FiftyName, ["head", "rest"]);
        List<byte[]> values = [];

        new UnopenedLog(_files, value => values.Add(value.ToArray())) { ReadsAll = true }.ReadLog("/data");

        Assert.Equal([LogRecorder.Record("head").ToArray(), LogRecorder.Record("rest").ToArray()], values);
    }

    [Fact]
    public async Task A_start_goes_on_from_the_snapshot_also_where_the_log_has_all()
    {
        await PrepareAsync(0, node => node.AppendAsync("t1"));
        WriteSnapshot("00000000000000000002-0000000001.checkpoint", ["one"]);
        await OpenAsync();
        Assert.Equal(["snapshot 2/1 one", "caught up"], _recorder.Events);
    }

    [Fact]
    public async Task An_older_snapshot_and_the_log_stand_in_for_a_torn_one()
    {
        await PrepareAsync(
            40,
            node => node.AppendAsync([.. Enumerable.Range(0, 15).Select(i => $"t{i}")]));
        WriteSnapshot("00000000000000000052-0000000007.checkpoint", ["torn"], hasFooter: false);
        WriteSnapshot(FiftyName, ["whole"]);
        await OpenAsync();
        Assert.Equal(["snapshot 50/7 whole", "50/2 t9"], _recorder.Events.Take(2));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_log_without_its_beginning_is_refused(bool hasTornSnapshot)
    {
        await PrepareAsync(40, _ => default);
        if (hasTornSnapshot)
        {
            WriteSnapshot("00000000000000000040-0000000007.checkpoint", ["torn"], hasFooter: false);
        }

        await Assert.ThrowsAsync<RaftException>(OpenAsync);
        Assert.Empty(_recorder.Events);
    }

    [Fact]
    public async Task A_quorum_of_others_is_not_taken_over()
    {
        await PrepareAsync(0, _ => default);
        WriteSnapshot(FiftyName, [], voters: [1, 2, 3]);
        var refusal = await Assert.ThrowsAsync<RaftException>(OpenAsync);
        Assert.Contains("1, 2, 3", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_damaged_snapshot_is_refused()
    {
        await PrepareAsync(40, _ => default);
        WriteSnapshot(FiftyName, ["one"], damages: true);
        await Assert.ThrowsAsync<RaftException>(OpenAsync);
    }

    [Fact]
    public async Task A_snapshot_made_here_is_sound_and_the_next_start_goes_on_from_it()
    {
        await using (var node = await TestNode.OpenAsync(_files))
        {
            var end = await node.AppendAsync("a", "b") + 2;
            await node.AppendAsync("c");
            await node.Quorum.SnapshotAsync(new OffsetAndEpoch(end, 1), [LogRecorder.Record("ab")]);
            // An older one than there is changes nothing.
            await node.Quorum.SnapshotAsync(new OffsetAndEpoch(end - 1, 1), [LogRecorder.Record("wrong")]);
        }

        List<string> findings = [];
        LogVerifier.Verify(_files, LogPath, finding => findings.Add(finding.ToString()!));
        Assert.Empty(findings);
        await OpenAsync();
        Assert.Equal(["snapshot 3/1 ab", "3/1 c", "caught up"], _recorder.Events);
    }

    [Fact]
    public async Task The_log_goes_back_to_the_oldest_snapshot_that_is_kept()
    {
        var options = MetadataQuorumOptions.Alone(new ReplicaKey(1, Guid.Empty), TestNode.ClusterId) with
        {
            Retention = new SnapshotRetention(BytesMax: 0, MsMax: -1),
        };
        await using var node = await TestNode.OpenAsync(_files, "/data", options, null, new ManualClock());
        for (var end = 2; end < 5; end++)
        {
            await node.AppendAsync("x");
            await node.Quorum.SnapshotAsync(new OffsetAndEpoch(end, 1), [LogRecorder.Record("all")]);
            Assert.Equal(end == 2 ? 0 : end, node.Log.LogStartOffset);
        }

        Assert.Equal(
            ["00000000000000000004-0000000001.checkpoint"],
            _files.ListFiles(LogPath).Where(name => name.EndsWith(".checkpoint", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_disk_too_full_for_a_snapshot_leaves_the_quorum_at_work()
    {
        await using var node = await TestNode.OpenAsync(_files);
        await node.AppendAsync("a");
        _files.Fault = (call, path) => call == "pwrite" && path.EndsWith(".part", StringComparison.Ordinal)
            ? DiskException.OutOfSpace : 0;
        await Assert.ThrowsAsync<DiskException>(
            () => node.Quorum.SnapshotAsync(new OffsetAndEpoch(2, 1), [LogRecorder.Record("a")]));
        Assert.DoesNotContain(
            _files.ListFiles(LogPath), name => name.Contains("checkpoint.", StringComparison.Ordinal));
        await node.AppendAsync("b");
    }

    // A metadata log that starts at an offset, with what is appended to it.
    private async Task PrepareAsync(long startOffset, Func<TestNode, ValueTask<long>> append)
    {
        if (startOffset > 0)
        {
            var options = new LogDirectoryOptions { ClusterId = TestNode.ClusterId, NodeId = 1 };
            await using var directory = LogDirectory.Open(
                "/data", options, _files, new ManualClock(), NullLogger.Instance);
            var log = directory.CreateOrOpen(MetadataLog.Partition, MetadataLog.TopicId, MetadataLog.Config);
            log.TruncateFullyAndStartAt(startOffset);
            WriteSnapshot("00000000000000000040-0000000001.checkpoint", []);
        }

        await using (var node = await TestNode.OpenAsync(_files))
        {
            await append(node);
        }

        _files.DeleteFile(Path.Combine(LogPath, "00000000000000000040-0000000001.checkpoint"));
    }

    private async Task<(long End, int Epoch)> OpenAsync()
    {
        await using var node = await TestNode.OpenAsync(_files, _recorder);
        return (node.Quorum.EndOffset, node.Quorum.Leader.Epoch);
    }

    private void WriteSnapshot(
        string name, string[] topics, bool hasFooter = true, int[]? voters = null, bool damages = false)
    {
        List<byte> bytes = [];
        using var batch = new RecordBatchBuilder();
        var offset = 0L;
        void Control(ControlRecordType type, IMessageStruct message)
        {
            batch.Begin(baseOffset: offset++, isControl: true, partitionLeaderEpoch: 7);
            batch.AppendControl(1, type, message.ToArray(0));
            bytes.AddRange(batch.Build().Span);
        }

        Control(ControlRecordType.SnapshotHeader, new SnapshotHeaderRecord());
        if (voters is not null)
        {
            var record = new VotersRecord();
            foreach (var voter in voters)
            {
                record.Voters.Add().VoterId = voter;
            }

            Control(ControlRecordType.KRaftVoters, record);
        }

        foreach (var topic in topics)
        {
            batch.Begin(baseOffset: offset++, partitionLeaderEpoch: 7);
            batch.TryAppend(1, default, keyIsNull: true, LogRecorder.Record(topic).Span, valueIsNull: false);
            bytes.AddRange(batch.Build().Span);
        }

        if (hasFooter)
        {
            Control(ControlRecordType.SnapshotFooter, new SnapshotFooterRecord());
        }

        if (damages)
        {
            // One bit would be repaired.
            bytes[^1] ^= 3;
        }

        using var file = _files.Open(Path.Combine(LogPath, name), FileOpenMode.CreateOrTruncate);
        file.Write(0, bytes.ToArray());
    }
}
