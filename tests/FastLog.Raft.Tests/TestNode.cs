using FastLog.Raft.Log;
using FastLog.Raft.Quorum;
using FastLog.Raft.Tests.Log;
using FastLog.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Raft.Tests;

/// <summary>A node of the metadata quorum with its log directory, and the text that its follower was given.</summary>
internal sealed class TestNode(LogDirectory directory, PartitionLog log, MetadataQuorum quorum, LogRecorder recorder)
    : IAsyncDisposable
{
    public const string ClusterId = "TestClusterAAAAAAAAAAA";

    public PartitionLog Log => log;

    public MetadataQuorum Quorum => quorum;

    public LogRecorder Recorder => recorder;

    /// <summary>Opens the only voter of a quorum, which leads when this returns.</summary>
    public static Task<TestNode> OpenAsync(IFileSystem files, LogRecorder? recorder = null) =>
        OpenAsync(
            files,
            "/data",
            MetadataQuorumOptions.Alone(new ReplicaKey(1, Guid.Empty), ClusterId),
            null,
            new ManualClock(),
            recorder);

    public static async Task<TestNode> OpenAsync(
        IFileSystem files,
        string path,
        MetadataQuorumOptions options,
        IRaftTransport? transport,
        TimeProvider time,
        LogRecorder? recorder = null)
    {
        recorder ??= new LogRecorder();
        var directory = LogDirectory.Open(
            path,
            new LogDirectoryOptions { ClusterId = options.Node.ClusterId, NodeId = options.Node.Self.Id },
            files,
            time,
            NullLogger.Instance);
        try
        {
            var quorum = await MetadataQuorum.OpenAsync(
                directory, files, options, recorder, transport, time, NullLogger<MetadataQuorum>.Instance);
            return new TestNode(directory, directory.Find(MetadataLog.Partition)!, quorum, recorder);
        }
        catch
        {
            await directory.DisposeAsync();
            throw;
        }
    }

    /// <summary>Appends records that are plain text.</summary>
    public ValueTask<long> AppendAsync(params string[] texts) => AppendAsync(mayUseReserve: false, texts);

    public ValueTask<long> AppendAsync(bool mayUseReserve, params string[] texts) =>
        quorum.AppendAsync(
            quorum.Leader.Epoch, [.. texts.Select(LogRecorder.Record)], mayUseReserve, CancellationToken.None);

    public async ValueTask DisposeAsync()
    {
        await quorum.DisposeAsync();
        await directory.DisposeAsync();
    }
}
