using FastLog.Configs;
using FastLog.Http;
using FastLog.WebConsole.Health;
using FastLog.WebConsole.Http;

namespace FastLog.WebConsole.Tests.Http;

public sealed class ReadinessTests
{
    private const string Readiness = "/in-sync?scope=node";

    [Fact]
    public async Task The_readiness_probe_waits_for_the_first_catching_up_and_then_only_for_the_node()
    {
        var answer = new HealthAnswer(IsHealthy: false, IsReady: false, "", "");
        using var sockets = HttpSockets.Listen([new HttpEndPoint("127.0.0.1", 0)]);
        await using var console = await HttpConsole.StartAsync(
            sockets, new object(), new RecordingLogger(), probes: new HealthEndpoint(() => answer));
        using var client = new HttpClient();

        Assert.False(await PassesAsync(isServing: false, isCaughtUp: true));
        Assert.False(await PassesAsync(isServing: true, isCaughtUp: false));
        Assert.True(await PassesAsync(isServing: true, isCaughtUp: true));
        Assert.True(await PassesAsync(isServing: true, isCaughtUp: false));
        Assert.False(await PassesAsync(isServing: false, isCaughtUp: true));

        async Task<bool> PassesAsync(bool isServing, bool isCaughtUp)
        {
            answer = answer with { IsServing = isServing, IsCaughtUp = isCaughtUp };
            using var response = await client.GetAsync(new Uri($"http://{sockets.EndPoints.Single()}{Readiness}"));
            return response.IsSuccessStatusCode;
        }
    }
}
