namespace FastLog.Configs.Tests;

/// <summary>What a node finds out about its container, and makes of it.</summary>
public sealed class MemoryDefaultsTests
{
    private const long MiB = 1024 * 1024;

    [Theory]
    [InlineData(300L, "0::/", "memory.max=300")]
    [InlineData(200L, "0::/pod/app", "pod/app/memory.max=max", "pod/memory.max=200", "other/memory.max=1")]
    [InlineData(100L, "0::/unit", "unit/memory.max=300", "unit/memory.high=100")]
    [InlineData(null, "0::/unit", "unit/memory.max=max")]
    [InlineData(300L, "4:memory:/a\n1:cpu:/b\n0::/", "memory/a/memory.limit_in_bytes=300")]
    [InlineData(300L, "4:memory:/docker/of-the-host", "memory/memory.limit_in_bytes=300")]
    [InlineData(null, "4:memory:/", "memory/memory.limit_in_bytes=9223372036854771712")]
    [InlineData(null, "")]
    public void The_lowest_limit_on_the_way_to_the_top_counts(long? bytes, string groups, params string[] files)
    {
        var root = Directory.CreateTempSubdirectory("fastlog-cgroup-").FullName;
        try
        {
            Write("proc/self/cgroup", groups);
            Array.ForEach(files, file => Write($"sys/fs/cgroup/{file.Split('=')[0]}", file.Split('=')[1]));

            Assert.Equal(bytes, ProcessLimits.MemoryOfCgroup(root));
        }
        finally
        {
            Directory.Delete(root, recursive: true);
        }

        void Write(string name, string text)
        {
            var path = Path.Combine(root, name);
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path, text + "\n");
        }
    }

    [Fact]
    public void A_small_container_gets_small_defaults_that_outlast_changes_at_run_time()
    {
        var none = new Dictionary<string, string>();
        var given = Fit(256, "log.dirs=/a,/b").WithGiven(Parse(""));
        var config = given.With(given.Values.WithStored(none, none, []));

        Assert.Equal((12 * MiB, 6_356_992), (config.QueuedRequestBytesMax, config.SocketRequestBytesMax));
        Assert.Equal((16 * MiB, 2 * MiB), (config.Cleaner.DedupeBufferBytes, (long)config.IndexCacheBytes));
        Assert.Equal((384, true), (config.ConnectionsMax, MemoryDefaults.LimitsSockets(config)));
        Assert.Equal(
            new ConfigSynonym("max.connections", "384", ConfigSource.Default),
            Assert.Single(config.Values.SynonymsOf("max.connections")));
    }

    [Fact]
    public void The_same_file_read_again_changes_nothing()
    {
        var values = Fit(256, "").Values;

        Assert.Empty(ConfigChange.Between(values, Parse("").Values, values));
    }

    [Fact]
    public void A_key_that_is_set_counts_as_it_is()
    {
        var config = Fit(256, "socket.request.max.bytes=104857600\nmax.connections=9000\nsocket.send.buffer.bytes=-1");

        Assert.Equal(104_857_600, config.SocketRequestBytesMax);
        Assert.Equal((9000, -1), (config.ConnectionsMax, config.SocketSendBufferBytes));
        Assert.Equal(12 * MiB, config.QueuedRequestBytesMax);
    }

    [Fact]
    public void Queued_requests_always_have_a_bound()
    {
        Assert.Equal(1024 * MiB, Parse("").QueuedRequestBytesMax);
        Assert.Equal(12 * MiB, Fit(256, "queued.max.request.bytes=-1").QueuedRequestBytesMax);
    }

    [Fact]
    public void The_largest_batch_still_fits_into_a_request()
    {
        var config = Fit(256, "message.max.bytes=30000000");

        Assert.InRange(config.SocketRequestBytesMax, 30_001_000, 31_000_000);
        Assert.Equal(30_000_000, new MemoryDefaults(256 * MiB, 2).UnpackedBytesFor(config));
    }

    [Theory]
    [InlineData("", 8, 12_288)]
    [InlineData("socket.request.max.bytes=2000000", 8, 12_288)]
    [InlineData("socket.request.max.bytes=104857600", 100, 204_800)]
    public void A_larger_request_size_lifts_the_bounds_on_its_content(string text, long unpackedMiB, long entries)
    {
        var defaults = new MemoryDefaults(256 * MiB, 2);

        Assert.Equal(unpackedMiB * MiB, defaults.UnpackedBytesFor(Parse(text)));
        Assert.Equal(entries, defaults.RequestEntriesFor(Parse(text)));
    }

    [Theory]
    [InlineData(1024, "", 5461)]
    [InlineData(1024, "listeners=SSL://:9093\nssl.keystore.location=/a.pem", 1024)]
    [InlineData(4096, "", 21_845)]
    public void Connections_follow_the_memory(long memoryMiB, string text, int count)
    {
        var config = Fit(memoryMiB, text);

        Assert.Equal(count, config.ConnectionsMax);
        Assert.True(MemoryDefaults.LimitsConnections(config));
        Assert.False(MemoryDefaults.LimitsConnections(Fit(memoryMiB, text + "\nmax.connections=9000")));
    }

    [Fact]
    public void A_small_machine_without_a_limit_bounds_requests_and_connections_too()
    {
        var config = Parse("").WithDefaults(new MemoryDefaults(2048 * MiB, 2).MachineKeysFor(Parse("")));

        Assert.Equal((128 * MiB, 10_922), (config.QueuedRequestBytesMax, config.ConnectionsMax));
    }

    [Fact]
    public void Much_memory_changes_only_the_lookback() =>
        Assert.Equal(["log.append.history.bytes"], new MemoryDefaults(16_384 * MiB, 2).KeysFor(Parse("")).Keys);

    [Theory]
    [InlineData(512, "", 0)]
    [InlineData(1024, "", 512)]
    [InlineData(16_384, "log.dirs=/a,/b", 4096)]
    [InlineData(16_384, "log.append.buffer.bytes=268435456", 0)]
    [InlineData(16_384, "log.append.history.bytes=1048576", 1)]
    public void The_directories_share_half_of_the_memory_for_lookback(long memoryMiB, string text, long lookbackMiB) =>
        Assert.Equal(lookbackMiB * MiB, Fit(memoryMiB, text).AppendLookbackBytes);

    [Theory]
    [InlineData(256, "", "6291456", null)]
    [InlineData(256, "", "8388608", "needs a memory limit of 304 MiB")]
    [InlineData(256, "", "20971520", "needs a memory limit of 640 MiB")]
    [InlineData(640, "", "20971520", null)]
    [InlineData(256, "", "200000000", "needs socket.request.max.bytes=200065536")]
    [InlineData(8192, "", "200000000", "needs socket.request.max.bytes=200065536")]
    [InlineData(8192, "", "104857600", null)]
    [InlineData(8192, "socket.request.max.bytes=200065536", "200000000", null)]
    [InlineData(256, "socket.request.max.bytes=10000000", "20971520", "needs socket.request.max.bytes=21037056")]
    [InlineData(256, "", "2147483647", null)]
    [InlineData(256, "socket.request.max.bytes=30000000", "20971520", null)]
    [InlineData(256, "message.max.bytes=20971520", "20971520", null)]
    public void A_limit_on_batches_fits_into_a_request_or_names_its_memory(
        long memoryMiB, string text, string value, string? expected)
    {
        var reason = MemoryDefaults.WhyBatchesDoNotFit(Fit(memoryMiB, text), "max.message.bytes", value);

        Assert.Equal(expected is null, reason is null);
        Assert.Contains(expected ?? "", reason ?? "", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(128, 64)]
    [InlineData(256, 144)]
    [InlineData(4096, 3072)]
    public void The_heap_leaves_room_beside_it(long memoryMiB, long heapMiB) =>
        Assert.Equal(heapMiB * MiB, new MemoryDefaults(memoryMiB * MiB, 2).HeapBytes);

    [Theory]
    [InlineData(2, 786_432)]
    [InlineData(64, 65_536)]
    public void More_threads_unpack_less_each(int cpus, long bytes) =>
        Assert.Equal(bytes, new MemoryDefaults(256 * MiB, cpus).CommonUnpackedBytes);

    [Theory]
    [InlineData(2, 2, "", 64, 1)]
    [InlineData(24, 2, "", 256, 1)]
    [InlineData(24, 2, "log.dirs=/a,/b,/c,/d", 192, 1)]
    [InlineData(32, 8, "", 1024, 2)]
    [InlineData(128, 32, "log.dirs=/a,/b,/c,/d,/e,/f,/g,/h", 512, 8)]
    [InlineData(2, 64, "", 64, 2)]
    [InlineData(128, 32, "log.dirs=/a,/b\nlog.append.buffer.bytes=1048576\nnum.replica.fetchers=1", 1, 1)]
    public void The_tail_cache_and_the_fetchers_follow_the_machine_unless_they_are_set(
        long memoryGiB, int cpus, string text, long cacheMiB, int fetchersCount)
    {
        var defaults = new MemoryDefaults(memoryGiB * 1024 * MiB, cpus);
        var given = Parse(text);

        Assert.All(
            [given.WithDefaults(defaults.MachineKeysFor(given)), given.WithDefaults(defaults.KeysFor(given))],
            config => Assert.Equal(
                (cacheMiB * MiB, fetchersCount), (config.AppendBufferBytes, config.Replication.FetchersCount)));
    }

    [Fact]
    public void Bounds_that_cannot_fit_together_are_named()
    {
        const string Directories = "log.dirs=/a,/b,/c,/d,/e,/f,/g,/h\n";

        Assert.Null(Problem(Directories));
        Assert.Null(Problem(Directories + "log.append.buffer.bytes=4194304"));
        Assert.Contains(
            "160 MiB, but the heap may take only 144 MiB: log.append.buffer.bytes=16777216 for each of 8 log",
            Problem(Directories + "log.append.buffer.bytes=16777216"),
            StringComparison.Ordinal);
        Assert.Contains(
            "socket.request.max.bytes=104857600 for each of 3 requests",
            Problem("socket.request.max.bytes=104857600"),
            StringComparison.Ordinal);

        static string? Problem(string text) => MemoryDefaults.WhyBoundsExceed(144 * MiB, Fit(256, text));
    }

    private static BrokerConfig Parse(string text) => BrokerConfig.Parse(ServerProperties.Parse(text), "box").Config;

    private static BrokerConfig Fit(long memoryMiB, string text) =>
        Parse(text).WithDefaults(new MemoryDefaults(memoryMiB * MiB, 2).KeysFor(Parse(text)));
}
