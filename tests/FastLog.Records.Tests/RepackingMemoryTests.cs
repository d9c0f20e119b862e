using System.Buffers;
using System.Runtime.InteropServices;

namespace FastLog.Records.Tests;

/// <summary>What stays in memory after batches were unpacked and packed anew.</summary>
public sealed class RepackingMemoryTests
{
    private const int MiB = 1024 * 1024;

    [Fact]
    public void Many_threads_keep_no_more_arrays_than_few()
    {
        var arrays = ScratchArrays.Bounded(MiB, MiB, cpusCount: 2);
        var lent = Enumerable.Range(0, 16).Select(_ => arrays.Rent(MiB)).ToList();
        foreach (var array in lent)
        {
            var thread = new Thread(() => arrays.Return(array));
            thread.Start();
            thread.Join();
        }

        Assert.Equal(4, Enumerable.Range(0, 16).Select(_ => arrays.Rent(MiB)).Count(lent.Contains));
    }

    [Fact]
    public void A_rare_large_array_is_made_to_measure_and_not_kept()
    {
        var arrays = ScratchArrays.Bounded(MiB, MiB, cpusCount: 2);
        var array = arrays.Rent(MiB + 1);
        arrays.Return(array);

        Assert.Equal(MiB + 1, array.Length);
        Assert.NotSame(array, arrays.Rent(MiB + 1));
    }

    [Fact]
    public void One_array_of_each_uncommon_size_is_kept()
    {
        var arrays = ScratchArrays.Bounded(MiB, 4 * MiB, cpusCount: 2);
        byte[][] lent = [arrays.Rent(3 * MiB), arrays.Rent(3 * MiB)];
        Array.ForEach(lent, arrays.Return);

        Assert.Same(lent[0], arrays.Rent(4 * MiB));
        Assert.NotSame(lent[1], arrays.Rent(4 * MiB));
    }

    [Fact]
    public void Arrays_are_kept_only_while_batches_come()
    {
        var arrays = ScratchArrays.Bounded(MiB, MiB, cpusCount: 2);
        var array = arrays.Rent(MiB);
        arrays.Return(array);
        arrays.DropUnused();
        Assert.Same(array, arrays.Rent(MiB));
        arrays.Return(array);

        arrays.DropUnused();
        arrays.DropUnused();

        Assert.NotSame(array, arrays.Rent(MiB));
    }

    [Theory]
    [InlineData(CompressionType.Gzip)]
    [InlineData(CompressionType.Snappy)]
    [InlineData(CompressionType.Lz4)]
    [InlineData(CompressionType.Zstd)]
    public void A_repacked_batch_holds_about_its_own_size_while_it_waits_for_a_disk(CompressionType target)
    {
        var records = new byte[3 * MiB];
        var batch = TestBatch.Around(records, count: 1);
        using var reencoder = new BatchReencoder();

        var repacked =
            reencoder.Reencode(new(batch), TestBatch.Header(batch), new(target, false, records.Length), null);

        Assert.True(SequenceMarshal.TryGetArray(repacked, out var held));
        Assert.InRange(held.Array!.Length, held.Count, Math.Max(ScratchArrays.SmallBytesMax, 4 * held.Count));
        AssertUnpacksTo(records, repacked, target);
    }

    [Theory]
    [InlineData(CompressionType.None)]
    [InlineData(CompressionType.Gzip)]
    [InlineData(CompressionType.Lz4)]
    [InlineData(CompressionType.Zstd)]
    public void A_large_batch_is_repacked_outside_of_the_heap(CompressionType target)
    {
        var records = new byte[7 * MiB];
        new Random(1).NextBytes(records.AsSpan(0, MiB));
        var batch = TestBatch.Around(records, count: 1);
        using var reencoder = new BatchReencoder();
        var bytesBefore = GC.GetAllocatedBytesForCurrentThread();

        var repacked =
            reencoder.Reencode(new(batch), TestBatch.Header(batch), new(target, false, records.Length), null);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - bytesBefore, 0, MiB / 4);
        AssertUnpacksTo(records, repacked, target);
    }

    private static void AssertUnpacksTo(byte[] records, ReadOnlySequence<byte> batch, CompressionType codec)
    {
        var unpacked = new ArrayBufferWriter<byte>();
        CompressionCodecs.For(codec).Decompress(batch.Slice(RecordBatchHeader.SizeInBytes), unpacked, 8 * MiB);
        Assert.True(unpacked.WrittenSpan.SequenceEqual(records));
    }
}
