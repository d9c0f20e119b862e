using System.Collections.Concurrent;
using FastLog.Broker.Changes;
using FastLog.Broker.Tests.Forwarding;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Tests.Changes;

public sealed class ChangeReporterTests
{
    private readonly ManualClock _time = new();
    private readonly FakeChannel _channel = new();
    private readonly ConcurrentQueue<Change> _recorded = [];
    private readonly RecordingLogger _log = new();
    private readonly ChangeReporter _reporter;

    public ChangeReporterTests() => _reporter = new(_channel, _time, _log);

    [Fact]
    public async Task Steady_repeats_are_reported_once_in_a_period_and_at_a_stop()
    {
        _channel.Answer = RecordAsync;
        await ReportAsync("t", times: 10);
        Assert.Equal([1, 1, 1], _recorded.Select(change => change.Count));

        _time.Advance(ChangeReporter.Period);
        Wait.Until(() => _recorded.Count == 4);
        await ReportAsync("t", times: 10);
        await _reporter.DisposeAsync();

        Wait.Until(() => _recorded.Count == 5);
        Assert.Equal([1, 1, 1, 7, 10], _recorded.Select(change => change.Count));
        Assert.Equal(_recorded.Select(change => $"Change: {change}"), _log.Lines);
    }

    [Fact]
    public async Task Without_a_controller_one_client_waits_and_all_is_reported_later()
    {
        var first = ReportAsync("a", times: 1);
        Assert.False(first.IsCompleted);
        _time.Advance(ChangeReporter.WaitMax);
        await first;
        await ReportAsync("b", times: 1);

        _channel.Answer = RecordAsync;

        Wait.Until(() =>
        {
            _time.Advance(ChangeReporter.WaitMax);
            return _recorded.Count == 2;
        });
        Assert.Equal(["a", "b"], _recorded.Select(change => change.Resource));
    }

    private async Task ReportAsync(string topic, int times)
    {
        for (var i = 0; i < times; i++)
        {
            await _reporter.ReportAsync(
                new Author("User:app", "10.0.0.1", "app"),
                [new(ChangeKinds.RecordsDeleted, Change.TopicType, topic, [$"partition 0: {i}"])]);
        }
    }

    private Task<IResponse> RecordAsync(IRequest request)
    {
        foreach (var entry in ((ReportChangesRequest)request).Changes)
        {
            _recorded.Enqueue(Change.Decode(entry.Data)!);
        }

        return Task.FromResult<IResponse>(new ReportChangesResponse());
    }
}
