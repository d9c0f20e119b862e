using System.Buffers;
using System.Buffers.Binary;
using FastLog.Client;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;
using FastLog.Replication.Mirroring;
using FastLog.Security.Connecting;
using FastLog.Storage;
using FastLog.Testing;
using FastLog.Testing.Disk;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Fuzz;

/// <summary>What is fuzzed, and what must hold. Each target may refuse its input in the one way that its callers
/// expect. The first byte of an input names its target.</summary>
internal static class Targets
{
    public const byte Answer = 0;
    public const byte Member = 1;
    public const byte Consumed = 2;
    public const byte Mirrored = 3;

    private const int UnpackedBytesMax = 1 << 20;
    private const long AllocatedBytesMax = 32 << 20;
    private const int LeaderEpoch = 5;

    private static readonly Lazy<Consumer> Reader = new(() => new(new ConsumerOptions
    {
        IsolationLevel = IsolationLevel.ReadCommitted,
        DecompressedBatchBytesMax = UnpackedBytesMax,
    }));

    public static IReadOnlyList<string> Names { get; } = ["answers", "group members", "consumed", "mirrored"];

    /// <returns>What went wrong; null if nothing did.</returns>
    public static Exception? Run(byte[] input)
    {
        Action<byte[]> target = input[0] switch
        {
            Answer => Decode,
            Member => ReadMember,
            Consumed => Consume,
            _ => Mirror,
        };
        try
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            target(input[1..]);
            var allocated = GC.GetAllocatedBytesForCurrentThread() - before;
            Require(allocated <= AllocatedBytesMax, $"{input.Length} bytes allocate {allocated}");
            return null;
        }
        catch (Exception failure)
        {
            return failure;
        }
    }

    // The input is an API's key, a version and an answer.
    private static void Decode(byte[] input)
    {
        if (input.Length < 3 || !ApiCatalog.TryGet(BinaryPrimitives.ReadInt16BigEndian(input), out var api))
        {
            return;
        }

        var (version, response) = ((short)input[2], ApiCatalog.CreateResponse(api.Key));
        try
        {
            var reader = new MessageReader(InPieces(input[3..]), new StringCache());
            ResponseHeader.Decode(ref reader, api.Key, version);
            response.Decode(ref reader, version);
        }
        catch (ProtocolException)
        {
            return;
        }

        var encoded = response.ToArray(version);
        var again = ApiCatalog.CreateResponse(api.Key);
        again.DecodeFrom(encoded, version);
        Require(again.ToArray(version).AsSpan().SequenceEqual(encoded), "an answer changes when it is decoded again");
        switch (response)
        {
            case ApiVersionsResponse versions:
                ApiVersionTable.From(versions).Supports(ApiKey.Fetch, 10);
                break;
            case MetadataResponse metadata:
                new SourceListing(new(), metadata, version, 0).Find("orders", Guid.Empty, 0);
                ClusterClient.ErrorsOf(metadata);
                ClusterClient.ToMetadata(metadata);
                break;
        }
    }

    private static void ReadMember(byte[] input)
    {
        foreach (var read in (Action[])[
            () => ConsumerProtocol.Member("member", null, input), () => ConsumerProtocol.ReadAssignment(input)])
        {
            try
            {
                read();
            }
            catch (ProtocolException)
            {
                // The member leaves its group for it.
            }
        }
    }

    private static void Consume(byte[] input)
    {
        var bytes = InPieces(WithValidChecksums(input));
        if (!Client.FetchedBatches.TryCut(ref bytes, out var nextOffset, out var leaderEpoch))
        {
            return;
        }

        var data = new FetchResponse.PartitionData { AbortedTransactions = [new() { ProducerId = 7 }] };
        var records = new FetchedRecords(Reader.Value);
        var partition = new AssignedPartition(new("orders", 0), null) { Wanted = StartPosition.Earliest };
        records.Fill(new(null!), partition, (nextOffset, leaderEpoch), bytes, data);
        try
        {
            records.ToList();
        }
        catch (KafkaException failure) when (failure.ErrorCode == ErrorCode.CorruptMessage)
        {
            // The application gets this.
        }
        finally
        {
            records.ReleaseBuffers();
        }
    }

    // Whatever a log takes from a source, it has to serve, also after a crash.
    private static void Mirror(byte[] input)
    {
        var records = MirrorBatches.Storable(InPieces(WithValidChecksums(input)));
        if (records.IsEmpty)
        {
            return;
        }

        MirrorBatches.Stamp(records, LeaderEpoch);
        var disk = new SimulatedFileSystem(seed: 1);
        var log = Open(disk);
        log.NoteLeaderCompacted();
        if (log.Append(records, AppendOrigin.Mirror, LeaderEpoch).Error != AppendError.None)
        {
            return;
        }

        var end = log.LogEndOffset;
        Require(Read(log).AsSpan().SequenceEqual(records.ToArray()), "the log does not serve what it took");
        disk.Kill();
        log = Open(disk);
        Require(log.LogEndOffset == end, "the log ends elsewhere after a crash");
        Require(Read(log).AsSpan().SequenceEqual(records.ToArray()), "the log serves other records after a crash");
        var seal = MirrorBatches.Seal(end, [.. log.ActiveProducers().Where(IsOpen)], ManualClock.StartMs);
        MirrorBatches.Stamp(new(seal), LeaderEpoch);
        Require(log.Append(new(seal), AppendOrigin.Mirror, LeaderEpoch).Error == AppendError.None, "no switch");
        Require(log.LastStableOffset(log.LogEndOffset) == log.LogEndOffset, "a transaction outlives the switch");

        static bool IsOpen(ActiveProducer producer) => producer.CurrentTransactionStartOffset >= 0;
    }

    private static PartitionLog Open(SimulatedFileSystem disk)
    {
        var options = new LogDirectoryOptions
        {
            ClusterId = "cluster",
            NodeId = 1,
            CommitJournalBytes = 0,
            SpaceReserveBytes = 0,
            AppendBufferBytes = 0,
        };
        var directory = LogDirectory.OpenWith(
            "/data", options, disk, new ManualClock(), NullLogger.Instance, startsFlusher: false);
        return directory.CreateOrOpen(new("orders", 0), Guid.AllBitsSet, new LogConfig());
    }

    private static byte[] Read(PartitionLog log)
    {
        var read = new ArrayBufferWriter<byte>();
        using var batches = log.ReadBatches(log.LogStartOffset, log.LogEndOffset);
        while (batches.MoveNext())
        {
            read.Write(batches.Batch.Span);
        }

        log.AbortedBetween(log.LogStartOffset, log.LogEndOffset);
        return read.WrittenSpan.ToArray();
    }

    // A hostile source computes checksums too, and no mutation would get past a wrong one.
    private static byte[] WithValidChecksums(byte[] batches)
    {
        for (var rest = batches.AsSpan(); RecordBatchHeader.TryRead(rest, out var header)
            && header.TotalSizeInBytes >= RecordBatchHeader.SizeInBytes && header.TotalSizeInBytes <= rest.Length;
            rest = rest[(int)header.TotalSizeInBytes..])
        {
            RecordBatchHeader.RecomputeCrc(rest[..(int)header.TotalSizeInBytes]);
        }

        return batches;
    }

    // The network hands a long answer over in blocks, which may end anywhere.
    private static ReadOnlySequence<byte> InPieces(byte[] bytes) =>
        bytes.Length % 2 == 0 ? new(bytes) : Segments.Cut(bytes, bytes[^1] % bytes.Length);

    private static void Require(bool holds, string otherwise)
    {
        if (!holds)
        {
            throw new InvalidDataException(otherwise);
        }
    }
}
