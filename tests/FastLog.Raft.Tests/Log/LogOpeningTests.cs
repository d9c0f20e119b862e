using FastLog.Raft.Log;
using FastLog.Raft.Quorum;
using FastLog.Raft.Tests.Quorum;
using FastLog.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Raft.Tests.Log;

/// <summary>A log with three batches is damaged after a kill, and opened by nodes of different quorums.</summary>
public sealed class LogOpeningTests : IAsyncLifetime
{
    private const string Folder = "/data/__cluster_metadata-0";
    private const string Segment = Folder + "/00000000000000000000.log";
    private const string PromisesPath = "/data/" + PromisesFile.FileName;

    private readonly SimulatedFileSystem _files = new(seed: 1);
    private int _secondPosition;

    public static TheoryData<string> Damages => ["flipped", "short", "epoch", "folder"];

    public async ValueTask InitializeAsync()
    {
        var running = new SimulatedFileSystem(seed: 2);
        await using var node = await TestNode.OpenAsync(running);
        _secondPosition = (int)node.Log.SizeInBytes;
        await node.AppendAsync("a");
        await node.AppendAsync("b");

        // As a kill leaves it, without the journal that would mend the log.
        _files.CreateDirectory(Folder);
        foreach (var path in running.ListFiles(Folder).Select(name => $"{Folder}/{name}").Append(PromisesPath))
        {
            _files.WriteAll(path, running.ReadAll(path));
        }
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Theory]
    [InlineData("flipped")]
    [InlineData("epoch")]
    [InlineData("last epoch")]
    public async Task The_only_voter_repairs_a_flipped_bit(string damage)
    {
        var sound = _files.ReadAll(Segment);
        Damage(damage);

        await using var node = await TestNode.OpenAsync(_files);

        Assert.Equal(sound, _files.ReadAll(Segment)[..sound.Length]);
    }

    [Fact]
    public async Task Every_bit_of_a_log_with_several_epochs_is_found()
    {
        // An epoch without records, and one with.
        await (await TestNode.OpenAsync(_files)).DisposeAsync();
        await using (var node = await TestNode.OpenAsync(_files))
        {
            await node.AppendAsync("c", "d");
        }

        var (sound, end) = (_files.ReadAll(Segment), PromisesFile.Read(_files, "/data")!.LogEnd);
        for (var bit = 0; bit < sound.Length * 8; bit++)
        {
            _files.FlipBit(Segment, bit / 8, bit % 8);
            var search = new BitSearch(_files, 0);

            Assert.True(search.Read(Segment));
            search.CheckEpochs(end, end.Epoch);
            search.Repair(NullLogger.Instance);

            Assert.Equal(sound, _files.ReadAll(Segment));
        }
    }

    [Theory]
    [InlineData("two bits")]
    [InlineData("short")]
    [InlineData("folder")]
    public async Task The_only_voter_stops_and_cuts_nothing_when_records_are_lost(string damage)
    {
        var damaged = Damage(damage);

        var refusal = await Assert.ThrowsAsync<RaftException>(() => TestNode.OpenAsync(_files));

        Assert.Contains("'fastlog storage recover-metadata'", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(damaged, _files.FileExists(Segment) ? _files.ReadAll(Segment) : null);
    }

    [Theory]
    [MemberData(nameof(Damages))]
    public async Task One_of_three_voters_sets_its_log_aside_and_remembers_that_it_lacks_something(string damage)
    {
        JoinTwoOthers();
        var damaged = Damage(damage);

        for (var start = 0; start < 2; start++)
        {
            var (promises, endOffset) = await OpenAsync(canVote: true);
            Assert.Equal((Standing.Lacking, 1, 0), (promises.Standing, promises.State.LeaderEpoch, endOffset));
        }

        var aside = _files.ListDirectories("/data").Where(name => name.EndsWith("-stray", StringComparison.Ordinal));
        Assert.Equal(
            damaged, aside.Select(name => _files.ReadAll(Segment.Replace(Folder, $"/data/{name}"))).SingleOrDefault());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_damaged_log_whose_start_has_moved_is_fetched_again_at_the_first_start(bool canVote)
    {
        JoinTwoOthers();
        _files.WriteAll("/data/log-start-offset-checkpoint", "0\n1\n__cluster_metadata 0 2\n"u8);

        Assert.Equal(0, (await OpenAsync(canVote)).EndOffset);
    }

    [Fact]
    public async Task A_snapshot_hides_no_log_that_ends_before_it()
    {
        JoinTwoOthers();
        var end = new OffsetAndEpoch(3, 1);
        using (var file = _files.Open($"{Folder}/{MetadataSnapshot.NameOf(end)}", FileOpenMode.CreateOrTruncate))
        {
            SnapshotWriter.Write(file, end, null, 0, [], ManualClock.StartMs);
        }

        Damage("short");

        Assert.Equal(Standing.Lacking, (await OpenAsync(canVote: true)).Promises.Standing);
    }

    [Theory]
    [MemberData(nameof(Damages))]
    public async Task An_observer_begins_anew(string damage)
    {
        Damage(damage);

        Assert.Equal((Promises.None, 0), await OpenAsync(canVote: false));
    }

    [Theory]
    [InlineData("""{"leaderId":1,"leader""")]
    [InlineData("""{"leaderId":1,"leaderEpoch":0,"votedId":1,"data_version":1}""")]
    [InlineData("""{"leaderId":1,"leaderEpoch":1,"votedId":3,"data_version":1}""")]
    public async Task A_damaged_quorum_state_is_written_anew_from_its_copy(string text)
    {
        JoinTwoOthers();
        var state = new QuorumStateFile(_files, Folder).Read();
        _files.WriteAll($"{Folder}/quorum-state", System.Text.Encoding.UTF8.GetBytes(text));

        var (promises, _) = await OpenAsync(canVote: true);

        Assert.Equal((Standing.Whole, state), (promises.Standing, new QuorumStateFile(_files, Folder).Read()));
    }

    [Theory]
    [InlineData("missing", Standing.Whole)]
    [InlineData("flipped", Standing.Whole)]
    [InlineData("empty", Standing.Lacking)]
    public async Task The_log_stays_when_only_the_promises_are_hit(string how, Standing standing)
    {
        JoinTwoOthers();
        _files.FlipBit(PromisesPath, 9, 0);
        if (how == "missing")
        {
            _files.DeleteFile(PromisesPath);
        }
        else if (how == "empty")
        {
            _files.WriteAll(PromisesPath, []);
        }

        var (promises, endOffset) = await OpenAsync(canVote: true);

        Assert.Equal((standing, 3), (promises.Standing, endOffset));
    }

    [Fact]
    public async Task An_append_syncs_no_promises()
    {
        await using var node = await TestNode.OpenAsync(_files);
        var syncsCount = 0;
        _files.Fault = (call, path) =>
        {
            syncsCount += call == "fdatasync" && path == PromisesPath ? 1 : 0;
            return 0;
        };

        await node.AppendAsync("c");

        Assert.Equal((0, node.Quorum.EndOffset), (syncsCount, PromisesFile.Read(_files, "/data")!.Committed.Offset));
    }

    private void JoinTwoOthers() =>
        PromisesFile.Create(_files, "/data", PromisesFile.Read(_files, "/data")! with { Voters = [1, 2, 3] });

    // What is left of the segment.
    private byte[]? Damage(string how)
    {
        const int EpochLowByte = 15;
        var bytes = _files.ReadAll(Segment);
        switch (how)
        {
            case "flipped":
                _files.FlipBit(Segment, _secondPosition + 30, 0);
                break;
            case "two bits":
                _files.FlipBit(Segment, _secondPosition + 31, 0);
                return Damage("flipped");
            case "epoch":
                _files.FlipBit(Segment, _secondPosition + EpochLowByte, 1);
                break;
            case "last epoch":
                _files.FlipBit(Segment, ((_secondPosition + bytes.Length) / 2) + EpochLowByte, 1);
                break;
            case "short":
                _files.WriteAll(Segment, bytes.AsSpan(0, _secondPosition));
                break;
            default:
                _files.DeleteDirectory(Folder);
                return null;
        }

        return _files.ReadAll(Segment);
    }

    private async Task<(Promises Promises, long EndOffset)> OpenAsync(bool canVote)
    {
        var identity = new LogDirectoryOptions { ClusterId = TestNode.ClusterId, NodeId = 1 };
        await using var directory = LogDirectory.Open(
            "/data", identity, _files, new ManualClock(), NullLogger.Instance);
        var options = Peers.Options(1, canVote ? Peers.Voters(1, 2, 3) : Peers.Voters(2)) with { CanVote = canVote };
        var stored = new LogOpening(directory, _files, MetadataLog.Config, options, NullLogger.Instance).Open();
        return (stored.Promises, stored.Log.LogEndOffset);
    }
}
