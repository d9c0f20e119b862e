using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using FastLog.Client;
using FastLog.Protocol;
using FastLog.Security;
using FastLog.Security.Authentication;
using FastLog.Security.Tls;

namespace FastLog.Server.Tests.Commands.Init;

/// <summary>The procedures of production.md, with the commands that <c>cluster init</c> prints.</summary>
[Trait("Speed", "Slow")]
public sealed class InitProcedureTests : IAsyncDisposable
{
    private const string First = "127.0.0.2";
    private const string Fourth = "127.0.0.5";

    private static readonly string[] Three = [First, "127.0.0.3", "127.0.0.4"];

    private readonly InitHosts _hosts = new();
    private readonly CookieContainer _cookies = new();

    public ValueTask DisposeAsync() => _hosts.DisposeAsync();

    [Fact]
    public async Task A_cluster_is_set_up_gets_a_fourth_node_and_a_new_CA_and_fails_no_write()
    {
        Array.ForEach([.. Three, Fourth], _hosts.InstallPackage);
        await _hosts.StartAsync(First);
        await _hosts.StopAsync(First);

        var printed = await InitAsync($"{Three[0]}=a {Three[1]}=b {Three[2]}=c --user app {_hosts.PortOptions}");
        await _hosts.FollowAsync(printed, "scp");
        await Task.WhenAll(Three.Select(_hosts.StartAsync));
        await _hosts.FollowAsync(printed, "fastlog profile");
        await _hosts.FollowAsync(printed, "fastlog acl");
        await CheckAccessAsync();

        await _hosts.FollowAsync(await InitAsync($"--add {Fourth}=a"), "scp");
        await _hosts.StartAsync(Fourth);
        await using var admin = new AdminClient(_hosts.ClientOf("admin"));
        await Wait.UntilAsync(async () => (await admin.DescribeBrokersAsync(Wait.Timeout())).Count == 4);
        await admin.CreateTopicAsync(new NewTopic("orders", 4, 4));
        Assert.Equal(HttpStatusCode.OK, await ScrapeAsync(Fourth, "prometheus", "prod/admin/ca.pem"));

        // The console's session is older than the new CA.
        using var browser = HttpClientOf("prod/admin/ca.pem");
        using var login = new StringContent(
            $$"""{"user": "admin", "password": "{{PasswordOf("admin")}}"}""", Encoding.UTF8, "application/json");
        using var session = await browser.PostAsync(UrlOf(First, "api/v1/session"), login);
        Assert.Contains("orders", await browser.GetStringAsync(UrlOf(First, "api/v1/topics")));

        await ReplaceAuthorityAsync();

        using var later = HttpClientOf("prod/5-drop-old-ca/ca.pem");
        Assert.Contains("orders", await later.GetStringAsync(UrlOf(First, "api/v1/topics")));
    }

    [Theory]
    [InlineData(First, false)]
    [InlineData($"{First} --log-dirs /srv/a", false)]
    [InlineData($"{First} --log-dirs /srv/a", true)]
    public async Task A_host_with_topics_keeps_its_records_its_configuration_and_its_running_service(
        string arguments, bool hasRelativePath)
    {
        _hosts.InstallPackage(First);
        var node = await _hosts.StartAsync(First);
        await using var admin = new AdminClient(new ClientOptions { BootstrapServers = node.BootstrapServers });
        await admin.CreateTopicAsync(new NewTopic("greetings", 1, 1));
        if (hasRelativePath)
        {
            await File.WriteAllTextAsync(_hosts.ConfigOf(First), "log.dirs=data\n");
        }

        var config = await File.ReadAllTextAsync(_hosts.ConfigOf(First));

        var (exitCode, output) = await _hosts.PasteAsync(await InitAsync(arguments), "scp");

        Assert.Equal(1, exitCode);
        Assert.Matches("left as it is because it .*topics.*greetings", output);
        Assert.Equal(config, await File.ReadAllTextAsync(_hosts.ConfigOf(First)));
        Assert.False(File.Exists(_hosts.PathOf($"{First}/systemctl.log")));
        await Wait.UntilAsync(() => Directory.Exists(_hosts.PathOf($"{First}/var/lib/fastlog/data/greetings-0")));
    }

    [Fact]
    public async Task Other_disks_are_allowed_and_pasting_the_commands_again_stops_nothing()
    {
        _hosts.InstallPackage(First);
        var printed = await InitAsync($"{First} --log-dirs /srv/a,/srv/b/");

        await _hosts.FollowAsync(printed, "scp");
        await File.AppendAllTextAsync(_hosts.ConfigOf(First), "num.partitions=7\n");
        await _hosts.FollowAsync(printed, "scp");

        Assert.Equal(
            ["stop fastlog", "daemon-reload", "start --no-block fastlog", "start --no-block fastlog"],
            await File.ReadAllLinesAsync(_hosts.PathOf($"{First}/systemctl.log")));
        Assert.Equal("num.partitions=7", File.ReadLines(_hosts.ConfigOf(First)).Last());
        Assert.Contains(
            $"ReadWritePaths={_hosts.PathOf($"{First}/srv/a")} {_hosts.PathOf($"{First}/srv/b")}",
            File.ReadLines(_hosts.PathOf($"{First}/etc/systemd/system/fastlog.service.d/log-dirs.conf")));
        Assert.True(File.Exists(_hosts.PathOf($"{First}/srv/b/meta.properties")));
        Assert.False(Directory.Exists(_hosts.PathOf($"{First}/fastlog-node-1")));
    }

    [Fact]
    public async Task A_disk_under_the_directory_of_the_service_is_given_to_it_and_waited_for()
    {
        _hosts.InstallPackage(First);
        var disk = _hosts.PathOf($"{First}/var/lib/fastlog/disk1");
        Directory.CreateDirectory(Path.Combine(disk, "lost+found"));

        await _hosts.FollowAsync(await InitAsync($"{First} --log-dirs /var/lib/fastlog/disk1"), "scp");

        Assert.Contains($"fastlog:fastlog {disk}", File.ReadLines(_hosts.PathOf($"{First}/chown.log")));
        Assert.Equal(
            ["[Unit]", $"RequiresMountsFor={disk}", "[Service]", $"ReadWritePaths=-{disk}"],
            File.ReadLines(_hosts.PathOf($"{First}/etc/systemd/system/fastlog.service.d/log-dirs.conf")));
    }

    [Fact]
    public async Task A_directory_with_other_data_is_refused_before_anything_is_stopped_or_taken_over()
    {
        _hosts.InstallPackage(First);
        Directory.CreateDirectory(_hosts.PathOf($"{First}/srv/a/www"));

        var (exitCode, output) = await _hosts.PasteAsync(await InitAsync($"{First} --log-dirs /srv/a"), "scp");

        Assert.Equal(1, exitCode);
        Assert.Contains("it holds other data, such as www", output);
        Assert.Empty(Directory.GetFiles(_hosts.PathOf(First), "*.log"));
    }

    [Fact]
    public async Task New_certificates_go_only_to_their_own_node_which_keeps_the_previous_ones()
    {
        Array.ForEach(Three, _hosts.InstallPackage);
        await _hosts.FollowAsync(await InitAsync(string.Join(' ', Three)), "scp -rp prod/fastlog-node-1 ");
        var key = _hosts.PathOf($"{First}/etc/fastlog/node.pem");
        var old = await File.ReadAllTextAsync(key);
        var renewal = await InitAsync("--renew");

        var (exitCode, output) = await _hosts.PasteAsync(
            renewal.Replace(Three[1], First), "scp -rp prod/2-renew/fastlog-node-2 ");
        Assert.Equal(1, exitCode);
        Assert.Contains("This machine is not node 2 of prod", output);
        Assert.Equal(old, await File.ReadAllTextAsync(key));

        await _hosts.FollowAsync(renewal, "scp -rp prod/2-renew/fastlog-node-1 ");
        await _hosts.FollowAsync(renewal, "scp -rp prod/2-renew/fastlog-node-1 ");
        Assert.NotEqual(old, await File.ReadAllTextAsync(key));
        Assert.Equal(old, await File.ReadAllTextAsync($"{key}.previous"));
    }

    [Fact]
    public async Task An_installation_that_failed_after_the_formatting_can_be_repeated()
    {
        _hosts.InstallPackage(Three[1]);
        var printed = await InitAsync(string.Join(' ', Three));
        var obstacle = Directory.CreateDirectory(_hosts.PathOf($"{Three[1]}/etc/fastlog/node.pem.new/node.pem"));
        Assert.Equal(1, (await _hosts.PasteAsync(printed, "scp -rp prod/fastlog-node-2 ")).ExitCode);
        Assert.True(File.Exists(_hosts.PathOf($"{Three[1]}/var/lib/fastlog/data/meta.properties")));

        obstacle.Parent!.Delete(recursive: true);
        await _hosts.FollowAsync(printed, "scp -rp prod/fastlog-node-2 ");

        Assert.Contains("node.id=2", File.ReadLines(_hosts.ConfigOf(Three[1])));
    }

    private static async Task WriteToAllAsync(Producer producer) => await Task.WhenAll(Enumerable.Range(0, 4).Select(
        async partition => await producer.ProduceAsync(
            "orders", new ProducerRecord { Partition = partition, Value = "paid"u8.ToArray() })));

    private static Producer ProducerOf(ClientOptions client) =>
        new(new ProducerOptions { BootstrapServers = client.BootstrapServers, Security = client.Security });

    private Task<string> InitAsync(string arguments) =>
        _hosts.Fastlog.SucceedAsync($"fastlog cluster init prod {arguments}");

    private async Task CheckAccessAsync()
    {
        const string trusted = "prod/admin/prometheus/prod-ca.pem";
        foreach (var host in Three)
        {
            await Wait.UntilAsync(async () => await ScrapeAsync(host, "prometheus", trusted) == HttpStatusCode.OK);
        }

        Assert.Equal(HttpStatusCode.Unauthorized, await ScrapeAsync(First, user: null, trusted));
        Assert.Equal(HttpStatusCode.Forbidden, await ScrapeAsync(First, "app", trusted));

        await using var app = new AdminClient(_hosts.ClientOf("app"));
        var refused = await Assert.ThrowsAsync<KafkaException>(() => app.CreateTopicAsync(new NewTopic("t", 1, 1)));
        Assert.Equal(ErrorCode.TopicAuthorizationFailed, refused.ErrorCode);

        var (_, _, errors) = await _hosts.Fastlog.RunAsync(
            $"fastlog cluster quorum --bootstrap-controller {First}:{_hosts.ControllerPort} "
            + "--command-config prod/admin/app.properties");
        Assert.Contains("CLUSTER_AUTHORIZATION_FAILED", errors);

        // Neither a user's password nor a certificate of the CA opens the listener between nodes.
        await using var stranger = new AdminClient(new ClientOptions
        {
            BootstrapServers = $"{First}:{_hosts.NodesPort}",
            Security = ClientSecurity.FromProperties(new Dictionary<string, string>
            {
                ["security.protocol"] = "SASL_SSL",
                ["ssl.truststore.location"] = _hosts.PathOf(trusted),
                ["ssl.keystore.location"] = _hosts.PathOf("prod/fastlog-node-2/node.pem"),
                ["sasl.mechanism"] = "PLAIN",
                ["sasl.jaas.config"] = JaasLogin.TextOf("PLAIN", "app", PasswordOf("app")),
            }),
        });
        refused = await Assert.ThrowsAsync<KafkaException>(() => stranger.ListTopicsAsync(Wait.Timeout()));
        Assert.Equal(ErrorCode.SaslAuthenticationFailed, refused.ErrorCode);
    }

    // Open connections would hide a mistake, so each check makes new ones, and restarts make those between nodes.
    private async Task ReplaceAuthorityAsync()
    {
        const string old = "prod/admin/ca.pem", both = "prod/3-new-ca/ca.pem", last = "prod/5-drop-old-ca/ca.pem";
        await _hosts.FollowAsync(await InitAsync("--new-ca"), "");
        await CheckWritesAsync(old);

        await using var steady = ProducerOf(_hosts.ClientOf("admin", both));
        using var stop = new CancellationTokenSource();
        var writing = Task.Run(async () =>
        {
            while (!stop.IsCancellationRequested)
            {
                await WriteToAllAsync(steady);
                await Task.Delay(20);
            }
        });
        try
        {
            var renewal = await InitAsync("--renew");
            await _hosts.FollowAsync(renewal, "scp -rp prod/4-renew/fastlog-node-1 ");
            await RestartAsync(Three[1], both);
            await _hosts.FollowAsync(renewal, "scp");
            await CheckWritesAsync(both);

            await _hosts.FollowAsync(await InitAsync("--drop-old-ca"), "");
            await RestartAsync(Three[2], last);
        }
        finally
        {
            await stop.CancelAsync();
            await writing;
        }

        Assert.Contains("orders", await _hosts.Fastlog.SucceedAsync("fastlog topic list --profile prod"));
        Assert.Equal(HttpStatusCode.OK, await ScrapeAsync(First, "prometheus", last));
        await Assert.ThrowsAsync<HttpRequestException>(() => ScrapeAsync(First, "prometheus", old));
        var trusted = await File.ReadAllTextAsync(_hosts.PathOf($"{First}/etc/fastlog/ca.pem"));
        Assert.Single(Regex.Matches(trusted, "BEGIN CERTIFICATE"));
        Assert.NotEqual(await File.ReadAllTextAsync(_hosts.PathOf(old)), trusted);
    }

    private async Task RestartAsync(string host, string trustStore)
    {
        await _hosts.StopAsync(host);
        await _hosts.StartAsync(host);
        await CheckWritesAsync(trustStore);
    }

    private async Task CheckWritesAsync(string trustStore)
    {
        var client = _hosts.ClientOf("admin", trustStore);
        await using var producer = ProducerOf(client);
        await WriteToAllAsync(producer);
        await using var admin = new AdminClient(client);
        await Wait.UntilAsync(async () => (await admin.ListTopicsAsync(Wait.Timeout()))
            .Single(topic => topic.Name == "orders").Partitions.All(partition => partition.Isr.Count == 4));
    }

    private string PasswordOf(string user) => File.ReadAllText(_hosts.PathOf(
        user == "prometheus" ? "prod/admin/prometheus/prod-password" : $"prod/admin/{user}.password")).Trim();

    private async Task<HttpStatusCode> ScrapeAsync(string host, string? user, string trustStore)
    {
        using var http = HttpClientOf(trustStore);
        http.DefaultRequestHeaders.Authorization = user is null
            ? null
            : new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{PasswordOf(user)}")));
        using var response = await http.GetAsync(UrlOf(host, "metrics"));
        return response.StatusCode;
    }

    private HttpClient HttpClientOf(string trustStore) => new(new SocketsHttpHandler
    {
        SslOptions = TlsClientChannels.ForHttps(new() { TrustStore = new() { Location = _hosts.PathOf(trustStore) } }),
        CookieContainer = _cookies,
        UseProxy = false,
    });

    private Uri UrlOf(string host, string path) => new($"https://{host}:{_hosts.HttpPort}/{path}");
}
