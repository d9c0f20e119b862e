using System.Text;
using FastLog.Raft.Tests.Log;
using FastLog.Records;
using FastLog.Storage;

namespace FastLog.Raft.Tests;

public sealed class MetadataQuorumTests
{
    private const string QuorumStatePath = "/data/__cluster_metadata-0/quorum-state";

    private readonly SimulatedFileSystem _files = new(seed: 1);

    [Fact]
    public async Task An_epoch_begins_with_kafkas_leader_change_record()
    {
        await using var test = await TestNode.OpenAsync(_files);

        var region = test.Log.Read(0, int.MaxValue, long.MaxValue, atLeastOneBatch: true);
        var bytes = new byte[region.SizeInBytes];
        using (region.Lease)
        {
            region.Lease!.File.Read(region.Position, bytes);
        }

        var batch = new RecordBatchView(bytes);
        Assert.Equal(
            (0x20, 1, -1L, -1),
            (batch.Header.Attributes, batch.Header.PartitionLeaderEpoch, batch.Header.ProducerId,
                batch.Header.BaseSequence));
        Assert.True(batch.IsCrcValid);
        var records = batch.GetEnumerator();
        Assert.True(records.MoveNext());
        Assert.Equal("00000002", Convert.ToHexString(records.Current.Key));
        // version 0, leader 1, one voter 1, one granting voter 1, each struct with its empty tags
        Assert.Equal(
            "0000" + "00000001" + "020000000100" + "020000000100" + "00", Convert.ToHexString(records.Current.Value));
        Assert.False(records.MoveNext());
    }

    [Fact]
    public async Task An_appender_goes_on_while_its_write_hangs()
    {
        await using var test = await TestNode.OpenAsync(_files);
        var disk = new TaskCompletionSource();
        _files.Fault = (_, _) => disk.Task.Wait(TimeSpan.FromSeconds(30)) ? 0 : DiskException.InputOutputError;

        var appended = test.AppendAsync("a").AsTask();

        Assert.False(appended.IsCompleted);
        disk.SetResult();
        Assert.Equal(1, await appended);
    }

    [Fact]
    public async Task What_was_appended_was_applied_and_is_replayed()
    {
        var first = new LogRecorder();
        await using (var test = await TestNode.OpenAsync(_files, first))
        {
            await test.AppendAsync("a", "b");
            await test.AppendAsync("c");
        }

        Assert.Equal(["caught up", "1/1 a", "2/1 b", "3/1 c"], first.Events);

        var second = new LogRecorder();
        await using var again = await TestNode.OpenAsync(_files, second);

        Assert.Equal(["1/1 a", "2/1 b", "3/1 c", "caught up"], second.Events);
        Assert.Equal((2, 5L), (again.Quorum.Leader.Epoch, again.Quorum.EndOffset));
    }

    [Fact]
    public async Task A_log_longer_than_one_read_is_replayed_whole()
    {
        var texts = Enumerable.Range(0, 30).Select(i => i + new string('x', i * 1_000)).ToList();
        await using (var test = await TestNode.OpenAsync(_files))
        {
            foreach (var text in texts)
            {
                await test.AppendAsync(text);
            }
        }

        var recorder = new LogRecorder();
        await using var again = await TestNode.OpenAsync(_files, recorder);

        Assert.True(again.Log.SizeInBytes > 3 * 128 * 1024);
        Assert.Equal([.. texts.Select((text, i) => $"{i + 1}/1 {text}"), "caught up"], recorder.Events);
    }

    [Fact]
    public async Task Nothing_is_applied_before_it_is_synced()
    {
        var recorder = new LogRecorder();
        await using var test = await TestNode.OpenAsync(_files, recorder);
        _files.Fault = (call, _) => call == "fdatasync" ? DiskException.InputOutputError : 0;

        await Assert.ThrowsAsync<RaftException>(async () => await test.AppendAsync("a"));
        await Assert.ThrowsAsync<RaftException>(async () => await test.AppendAsync("b"));

        Assert.Equal(["caught up"], recorder.Events);
    }

    [Fact]
    public async Task A_full_disk_passes()
    {
        var recorder = new LogRecorder();
        await using var test = await TestNode.OpenAsync(_files, recorder);
        _files.Fault = (call, _) => call == "pwrite" ? DiskException.OutOfSpace : 0;
        await Assert.ThrowsAsync<RaftException>(async () => await test.AppendAsync("a"));
        _files.Fault = null;

        Assert.Equal(1, await test.AppendAsync("b"));
        Assert.Equal(["caught up", "1/1 b"], recorder.Events);
    }

    [Fact]
    public async Task A_damaged_log_is_refused_with_its_place()
    {
        await using (var test = await TestNode.OpenAsync(_files))
        {
            await test.AppendAsync("a");
        }

        using (var file = _files.Open("/data/__cluster_metadata-0/00000000000000000000.log", FileOpenMode.ReadWrite))
        {
            var last = new byte[1];
            file.Read(file.Length - 3, last);
            file.Write(file.Length - 3, [(byte)~last[0]]);
        }

        var error = await Assert.ThrowsAsync<RaftException>(() => TestNode.OpenAsync(_files));

        Assert.StartsWith(
            "/data/__cluster_metadata-0: offset 1 cannot be read (Corrupt). No other controller",
            error.Message,
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("\0\0\0\0")]
    [InlineData("""{"leaderId":1,"leader""")]
    public async Task The_only_voter_of_a_log_does_without_a_damaged_quorum_state_and_uses_no_epoch_twice(string text)
    {
        for (var epoch = 1; epoch < 4; epoch++)
        {
            await using var test = await TestNode.OpenAsync(_files);
            await test.AppendAsync("t" + epoch);
        }

        _files.WriteAll(QuorumStatePath, Encoding.UTF8.GetBytes(text));
        _files.WriteAll("/data/__cluster_metadata-0/leader-epoch-checkpoint", []);

        var recorder = new LogRecorder();
        await using var again = await TestNode.OpenAsync(_files, recorder);

        Assert.Equal(["1/1 t1", "3/2 t2", "5/3 t3", "caught up"], recorder.Events);
        Assert.Equal(4, again.Quorum.Leader.Epoch);
    }

    [Fact]
    public async Task A_damaged_quorum_state_beside_a_log_that_names_no_voters_is_refused_with_what_to_do()
    {
        _files.CreateDirectory("/data/__cluster_metadata-0");
        _files.WriteAll(QuorumStatePath, []);

        var error = await Assert.ThrowsAsync<RaftException>(() => TestNode.OpenAsync(_files));

        Assert.Contains("Put a copy of quorum-state back", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_quorum_state_of_a_later_version_is_not_taken_for_damage()
    {
        await (await TestNode.OpenAsync(_files)).DisposeAsync();
        _files.WriteAll(QuorumStatePath, """{"leaderEpoch":9,"data_version":2}"""u8);

        await Assert.ThrowsAsync<RaftException>(() => TestNode.OpenAsync(_files));
        Assert.Equal("""{"leaderEpoch":9,"data_version":2}"""u8, _files.ReadAll(QuorumStatePath));
    }

    [Fact]
    public async Task On_a_full_disk_only_what_may_use_the_reserve_is_appended()
    {
        await using var test = await TestNode.OpenAsync(_files);
        await test.AppendAsync("topic");
        _files.CapacityBytes = _files.UsedBytes();

        await Assert.ThrowsAsync<RaftException>(async () => await test.AppendAsync("topic"));
        await test.AppendAsync(mayUseReserve: true, "deletion");
        // There is room now, which was kept for such records.
        await Assert.ThrowsAsync<RaftException>(async () => await test.AppendAsync("topic"));
        Assert.Equal(3, test.Quorum.EndOffset);
    }
}
