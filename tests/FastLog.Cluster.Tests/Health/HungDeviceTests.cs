using FastLog.Cluster.Health;
using FastLog.Cluster.Tests.Node;
using FastLog.Protocol;

namespace FastLog.Cluster.Tests.Health;

/// <summary>A single node with two log directories and a journal volume.</summary>
/// <remarks>The simulation's HungSingleNodeTests has the explicit cases in every run.</remarks>
[Trait("Speed", "Slow")]
public sealed class HungDeviceTests : IAsyncLifetime
{
    private readonly SimulatedFileSystem _files = new(seed: 7);
    private readonly ManualResetEventSlim _cured = new();
    private readonly RecordingLogger _log = new();
    private readonly TestNode _test;
    private volatile bool _isHanging;

    // The clock jumps past the period of the probes. The default session would end in that jump, and fence the broker.
    public HungDeviceTests() => _test = new(_files, "/a", "/b")
    {
        Properties = ["log.flush.journal.dir=/journal", "broker.session.timeout.ms=60000"],
        Loggers = _log,
    };

    private HealthReport Report => HealthReport.Of(NodeFacts.Read(_test.Node));

    public async ValueTask InitializeAsync()
    {
        _files.CreateDirectory("/journal");
        await _test.Start();
    }

    public async ValueTask DisposeAsync()
    {
        _cured.Set();
        await _test.Stop();
        _cured.Dispose();
    }

    [Theory(Explicit = true)]
    [InlineData("/b", "")]
    [InlineData("/journal", "fdatasync")]
    public async Task An_idle_device_that_hangs_is_named_until_it_is_cured(string device, string calls)
    {
        Hang(device, calls);

        // A probe from the start may be about to end, and no other begins beside it.
        await Wait.UntilAsync(() =>
        {
            _test.Clock.Advance(10_000);
            return SpinWait.SpinUntil(() => _isHanging, Wait.Limit / 4);
        });

        await UntilWarnsAsync("disk-stuck", $"UTC, at {device}");
        Assert.Equal((HealthStatus.Warning, true, true), (Report.Status, Report.Ready, Report.IsServing()));
        Assert.All(Report.LogDirectories, directory => Assert.True(directory.FreeBytes > 0));
        Assert.Contains(_log.Lines, line => line.Contains($"UTC, at {device}"));

        _cured.Set();
        await Wait.UntilAsync(() => Report.Status == HealthStatus.Ok);
    }

    [Fact(Explicit = true)]
    public async Task A_write_that_waits_for_its_commit_is_named()
    {
        Assert.Equal(ErrorCode.None, await _test.Create("t"));
        Assert.True(await _test.Produce("t"));
        Hang("/", "fdatasync");

        var produced = _test.Produce("t");

        await UntilWarnsAsync("write-stuck", "at t-0");
        _cured.Set();
        Assert.True(await produced);
        await Wait.UntilAsync(() => Report.Status == HealthStatus.Ok);
    }

    private void Hang(string device, string calls) => _files.OnCall = (call, path) =>
    {
        if (path.StartsWith(device, StringComparison.Ordinal) && call.StartsWith(calls, StringComparison.Ordinal))
        {
            _isHanging = true;
            _cured.Wait();
        }
    };

    private Task UntilWarnsAsync(string name, string text) =>
        Wait.UntilAsync(() => Report.Checks.Any(check => check.Name == name && check.Reason.Contains(text)));
}
