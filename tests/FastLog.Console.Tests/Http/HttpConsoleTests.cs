using System.Diagnostics.Metrics;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Text;
using FastLog.Http;
using FastLog.WebConsole.Http;

namespace FastLog.WebConsole.Tests.Http;

public sealed class HttpConsoleTests
{
    [Fact]
    public async Task The_page_has_prometheus_type_and_the_values_of_now()
    {
        var scope = new object();
        using var meter = new Meter(new MeterOptions("test") { Scope = scope });
        int value = 1;
        meter.CreateObservableGauge("answer", () => value);
        using HttpSockets sockets = Listen();
        await using HttpConsole console = await HttpConsole.StartAsync(sockets, scope, new RecordingLogger());
        using var client = new HttpClient { BaseAddress = new Uri($"http://{sockets.EndPoints.Single()}") };

        using HttpResponseMessage first = await client.GetAsync(new Uri("/metrics", UriKind.Relative));
        value = 42;
        string second = await client.GetStringAsync(new Uri("/metrics", UriKind.Relative));

        Assert.Equal("text/plain; version=0.0.4; charset=utf-8", first.Content.Headers.ContentType!.ToString());
        Assert.Contains("\nanswer 1\n", await first.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.Contains("\nanswer 42\n", second, StringComparison.Ordinal);
        Assert.Contains("process_cpu_seconds_total{mode=\"user\"} ", second, StringComparison.Ordinal);
        Assert.Contains("\nprocess_open_fds ", second, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("GET", "/", HttpStatusCode.OK)]
    [InlineData("GET", "/healthz", HttpStatusCode.OK)]
    [InlineData("HEAD", "/metrics", HttpStatusCode.OK)]
    [InlineData("GET", "/metrics/", HttpStatusCode.NotFound)]
    [InlineData("GET", "/../etc/passwd", HttpStatusCode.NotFound)]
    [InlineData("DELETE", "/metrics", HttpStatusCode.MethodNotAllowed)]
    public async Task Everything_else_has_a_plain_answer(string method, string path, HttpStatusCode expected)
    {
        using HttpSockets sockets = Listen();
        await using HttpConsole console = await HttpConsole.StartAsync(sockets, new object(), new RecordingLogger());
        using var client = new HttpClient();
        using var request = new HttpRequestMessage(new HttpMethod(method), $"http://{sockets.EndPoints.Single()}{path}");

        using HttpResponseMessage response = await client.SendAsync(request);

        Assert.Equal(expected, response.StatusCode);
    }

    [Theory]
    [InlineData("/metrics", "alice:a:b", HttpStatusCode.OK)]
    [InlineData("/metrics", "alice:wrong", HttpStatusCode.Unauthorized)]
    [InlineData("/metrics", "bob:b", HttpStatusCode.Forbidden)]
    [InlineData("/metrics", null, HttpStatusCode.Unauthorized)]
    [InlineData("/", null, HttpStatusCode.Unauthorized)]
    [InlineData("/healthz", null, HttpStatusCode.OK)]
    public async Task Who_may_read_is_asked_for_his_name(string path, string? credentials, HttpStatusCode expected)
    {
        using HttpSockets sockets = Listen();
        await using HttpConsole console = await HttpConsole.StartAsync(
            sockets,
            new object(),
            new RecordingLogger(),
            guard: (reader, _) => Task.FromResult((reader.Name, reader.Password, reader.Address.ToString()) switch
            {
                ("alice", "a:b", "127.0.0.1") => HttpAccess.Allowed,
                ("bob", "b", _) => HttpAccess.Forbidden,
                _ => HttpAccess.Unknown,
            }));
        using var client = new HttpClient();
        using var request = new HttpRequestMessage(HttpMethod.Get, $"http://{sockets.EndPoints.Single()}{path}");
        if (credentials is not null)
        {
            request.Headers.Authorization = new AuthenticationHeaderValue(
                "Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(credentials)));
        }

        using HttpResponseMessage response = await client.SendAsync(request);

        Assert.Equal(expected, response.StatusCode);
        Assert.Equal(
            expected == HttpStatusCode.Unauthorized, response.Headers.WwwAuthenticate.Any(how => how.Scheme == "Basic"));
    }

    [Fact]
    public async Task After_the_end_the_port_is_free()
    {
        HttpSockets sockets = Listen();
        IPEndPoint endPoint = sockets.EndPoints.Single();
        HttpConsole console = await HttpConsole.StartAsync(sockets, new object(), new RecordingLogger());
        using var client = new HttpClient();
        await client.GetStringAsync(new Uri($"http://{endPoint}/healthz"));

        await console.DisposeAsync();
        sockets.Dispose();

        using HttpSockets again = Listen(endPoint.Port);
        Assert.Equal(endPoint, again.EndPoints.Single());
    }

    private static HttpSockets Listen(int port = 0)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
        socket.Listen();
        return new HttpSockets([socket]);
    }
}
