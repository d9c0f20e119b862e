using System.Net;
using System.Net.Sockets;
using FastLog.Broker.Quotas;

namespace FastLog.Broker.Tests.Quotas;

public sealed class LimitedHostsTests : IDisposable
{
    private static readonly IPAddress First = IPAddress.Parse("10.0.0.1");
    private static readonly IPAddress Second = IPAddress.Parse("10.0.0.2");

    private readonly ManualClock _clock = new();
    private readonly List<string> _names = ["gateway"];
    private readonly LimitedHosts _hosts;
    private Task<IPAddress[]> _answer = Task.FromResult<IPAddress[]>([First, Second.MapToIPv6()]);

    public LimitedHostsTests() => _hosts = new LimitedHosts(() => _names, _ => _answer, _clock);

    public void Dispose() => _hosts.Dispose();

    [Fact]
    public void A_hosts_limit_holds_for_each_of_its_addresses_that_has_none_of_its_own()
    {
        _hosts.Follow();

        var counts = _hosts.Merge(
            new Dictionary<IPAddress, int> { [First] = 7 }, new Dictionary<string, int> { ["gateway"] = 5 });
        Assert.Equal((7, 5), (counts[First], counts[Second]));
    }

    [Fact]
    public void A_limit_follows_its_host_and_outlives_the_name_server()
    {
        _hosts.Follow();
        LookUpAgain(Task.FromResult<IPAddress[]>([Second]));
        Assert.Empty(_hosts.NamesOf(First));

        LookUpAgain(Task.FromException<IPAddress[]>(new SocketException()));
        Assert.Equal(["gateway"], _hosts.NamesOf(Second));
        Assert.Empty(_hosts.FindProblems());

        _names.Clear();
        _hosts.Follow();
        Assert.Empty(_hosts.NamesOf(Second));
    }

    [Fact]
    public void A_name_without_an_address_is_reported_until_it_has_one()
    {
        _answer = Task.FromException<IPAddress[]>(new SocketException());
        _hosts.Follow();
        Assert.StartsWith("host gateway has no", Assert.Single(_hosts.FindProblems()), StringComparison.Ordinal);

        LookUpAgain(Task.FromResult<IPAddress[]>([First]));
        Assert.Empty(_hosts.FindProblems());
    }

    [Fact]
    public async Task A_start_waits_for_the_name_server_but_not_for_ever()
    {
        _answer = new TaskCompletionSource<IPAddress[]>().Task;
        _hosts.Follow();

        var waiting = _hosts.WhenLookedUpAsync();
        Assert.False(waiting.IsCompleted);
        _clock.Advance(TimeSpan.FromSeconds(10));
        await waiting;
    }

    private void LookUpAgain(Task<IPAddress[]> answer)
    {
        _answer = answer;
        _clock.Advance(TimeSpan.FromMinutes(1));
    }
}
