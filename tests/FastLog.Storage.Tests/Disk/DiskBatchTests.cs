using System.Buffers;

namespace FastLog.Storage.Tests.Disk;

/// <summary>Writes and syncs that go to a real file system together.</summary>
public sealed class DiskBatchTests : IDisposable
{
    private const int BlockBytes = IFile.BlockBytes;

    private readonly string _root = Directory.CreateTempSubdirectory("fastlog-batch").FullName;
    private readonly List<IFile> _files = [];
    private readonly DiskBatch _batch = new(new("test"), threadsMax: 4);

    [Theory]
    [InlineData(1, 0)]
    [InlineData(20, 0)]
    [InlineData(AsyncIo.RequestsMax + 3, 0)]
    [InlineData(20, 1)]
    public void Each_file_gets_its_bytes_and_zeros_up_to_the_end_of_the_block(int filesCount, int misalignedBytes)
    {
        var memory = AlignedMemory.Allocate(64 * BlockBytes)[misalignedBytes..];
        new Random(TestSeed.Value).NextBytes(memory.Span);
        Memory<byte> BytesOf(int number) => memory.Slice(number % 8 * BlockBytes, 1 + (number * 4_095 % 200_000));

        var writes = RunForEach(filesCount, (request, i) => request.Write(Open(), BlockBytes, new(BytesOf(i))));
        Assert.All(writes, request => Assert.True(request.IsDone));
        var syncs = RunForEach(filesCount, (request, i) => request.Sync(_files[i]));
        Assert.All(syncs, request => Assert.True(request.IsDone));

        for (var i = 0; i < filesCount; i++)
        {
            byte[] expected = [.. new byte[BlockBytes], .. BytesOf(i).Span, .. new byte[-BytesOf(i).Length & 4_095]];
            Assert.True(expected.AsSpan().SequenceEqual(File.ReadAllBytes(_files[i].Path)), $"file {i}");
        }
    }

    [Fact]
    public void The_kernel_takes_syncs_and_hands_back_what_follows_a_request_that_it_refuses()
    {
        using var asyncIo = new AsyncIo();
        using var unsyncable = new PosixFileSystem().Open("/dev/null", FileOpenMode.ReadWrite);
        var requests = Array.ConvertAll([Open(), Open(), unsyncable, Open()], file =>
        {
            var request = new DiskRequest();
            request.Sync(file);
            return request;
        });
        List<DiskRequest> unfinished = [];

        Assert.All(requests, request => Assert.True(asyncIo.TryAdd(request)));
        asyncIo.Submit();
        asyncIo.Wait(unfinished);

        Assert.Equal([true, true, false, false], requests.Select(request => request.IsDone));
        Assert.Equal(requests[2..], unfinished);
    }

    [Fact]
    public void A_request_that_fails_leaves_the_others_their_results()
    {
        var block = new ReadOnlySequence<byte>(AlignedMemory.Allocate(BlockBytes));

        var requests = RunForEach(3, (request, i) => request.Write(Open(), i == 1 ? -BlockBytes : 0, block));

        Assert.Equal([true, false, true], requests.Select(request => request.IsDone));
        Assert.Equal(_files[1].Path, requests[1].Failure?.Path);
    }

    public void Dispose()
    {
        _batch.Dispose();
        _files.ForEach(file => file.Dispose());
        Directory.Delete(_root, recursive: true);
    }

    private IFile Open()
    {
        _files.Add(new PosixFileSystem().Open(Path.Combine(_root, $"{_files.Count}"), FileOpenMode.CreateOrTruncate));
        return _files[^1];
    }

    private List<DiskRequest> RunForEach(int count, Action<DiskRequest, int> fill)
    {
        _batch.Clear();
        var requests = Enumerable.Range(0, count).Select(_ => _batch.Add()).ToList();
        for (var i = 0; i < count; i++)
        {
            fill(requests[i], i);
        }

        _batch.Run();
        return requests;
    }
}
