using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using FastLog.Cluster.Health;
using FastLog.Configs;
using FastLog.Storage;
using FastLog.Tiering.Objects;
using FastLog.Tiering.Stores;

namespace FastLog.Server.Commands.Health;

/// <summary>Does with two objects all that a broker does with the object store.</summary>
internal static class StoreCheck
{
    private const string Name = "remote-storage";
    private const int ProbeBytes = 4096;
    private const int RangeBytes = 1024;

    // Like a segment, it goes to Azure in blocks, and is more than many proxies let pass.
    private const int LargeProbeBytes = 5 * 1024 * 1024;
    private const string Advice = $"Check {TieringConfig.UrlKey} and the credentials, and run this as the broker's "
        + "user. The broker must write, read, list and delete there.";

    private static readonly TimeSpan StallTimeMax = TimeSpan.FromSeconds(10);

    /// <summary>Tries the store of a configuration; null when it has none.</summary>
    public static async Task<HealthCheck?> OfAsync(BrokerConfig config, CancellationToken cancellation)
    {
        if (!config.IsBroker || config.Tiering.Url is not { } url)
        {
            return null;
        }

        try
        {
            if (StoreUrl.Parse(url) is StoreUrl.Folder { Root: var root }
                && Directory.Exists(root) && !File.Exists(Path.Combine(root, DirectoryStore.MarkName)))
            {
                return await OfUnusedAsync(root, cancellation).ConfigureAwait(false);
            }

            using var store = ObjectStores.Open(config.Tiering, new PosixFileSystem())!;
            return await OfAsync(store, StallTimeMax, cancellation).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ConfigException)
        {
            return HealthCheck.Failed(Name, $"the object store cannot be used: {e.Message}", Advice);
        }
    }

    /// <summary>Tries a store. The objects are deleted also when a step fails: a write may have happened all the
    /// same.</summary>
    public static async Task<HealthCheck> OfAsync(
        IObjectStore opened, TimeSpan stallTimeMax, CancellationToken cancellation)
    {
        var store = new WatchedStore(opened, (int)stallTimeMax.TotalMilliseconds, TimeProvider.System);
        var (prefix, bytes) = (NewName(), RandomNumberGenerator.GetBytes(LargeProbeBytes));
        var (small, large) = (prefix + ObjectNames.Indexes, prefix + ObjectNames.Log);
        List<string> times = [];
        var failure = await TryAsync("write", () => WriteAsync(small, ProbeBytes)).ConfigureAwait(false)
            ?? await TryAsync("large write", () => WriteAsync(large, LargeProbeBytes)).ConfigureAwait(false)
            ?? await TryAsync("read", GetAsync).ConfigureAwait(false)
            ?? await TryAsync("ranged read", ReadAsync).ConfigureAwait(false)
            ?? await TryAsync("list", ListAsync).ConfigureAwait(false);
        var deletion =
            await TryAsync("delete", () => store.DeleteAsync([small, large], cancellation)).ConfigureAwait(false);
        var retriesCount = Enum.GetValues<StoreRequest>().Sum(store.FailuresCountOf);
        var retries = retriesCount > 0 ? $"; {retriesCount} request(s) had to be repeated" : "";
        return (failure ?? deletion) is { } reason
            ? HealthCheck.Failed(Name, reason, Advice)
            : HealthCheck.Ok(Name, $"the object store works: {string.Join(", ", times)}{retries}");

        Task WriteAsync(string name, int count) => store.PutAsync(name, bytes.AsMemory(0, count), cancellation);

        async Task GetAsync() => Compare(await store.GetAsync(small, cancellation).ConfigureAwait(false), ..ProbeBytes);

        async Task ReadAsync()
        {
            var range = new byte[RangeBytes];
            await store.ReadAsync(large, LargeProbeBytes - RangeBytes, range, cancellation).ConfigureAwait(false);
            Compare(range, ^RangeBytes..);
        }

        void Compare(byte[] read, Range written)
        {
            if (!read.AsSpan().SequenceEqual(bytes.AsSpan(written)))
            {
                throw new IOException("it returned other bytes than were written");
            }
        }

        // A broker's listings start after a name.
        async Task ListAsync()
        {
            var names = await store.ListAsync(prefix, after: small, cancellation).ConfigureAwait(false);
            if (!names.SequenceEqual([large]))
            {
                throw new IOException(names.Contains(small)
                    ? "it ignores the name after which it should start"
                    : "it lacks the object that was just written");
            }
        }

        async Task<string?> TryAsync(string step, Func<Task> doAsync)
        {
            var watch = Stopwatch.StartNew();
            try
            {
                await doAsync().ConfigureAwait(false);
                times.Add(string.Create(CultureInfo.InvariantCulture, $"{step} {watch.ElapsedMilliseconds} ms"));
                return null;
            }
            catch (IOException e)
            {
                return $"the {step} of a probe object failed after {watch.ElapsedMilliseconds} ms: {e.Message}";
            }
        }
    }

    // The directory may be the empty one on which a share belongs. A write to the store would leave its mark there, and
    // brokers would then upload to this machine's disk.
    private static async Task<HealthCheck> OfUnusedAsync(string root, CancellationToken cancellation)
    {
        var aside = Directory.CreateDirectory(Path.Combine(root, NewName()));
        try
        {
            using var store = new DirectoryStore(aside.FullName, new PosixFileSystem());
            var check = await OfAsync(store, StallTimeMax, cancellation).ConfigureAwait(false);
            return check with
            {
                Advice = check.Advice
                    ?? $"No broker has written to {root} yet. If the cluster has uploaded records, mount the shared "
                        + "file system that holds them.",
            };
        }
        finally
        {
            aside.Delete(recursive: true);
        }
    }

    private static string NewName() => $"fastlog-doctor-{Guid.NewGuid():N}";
}
