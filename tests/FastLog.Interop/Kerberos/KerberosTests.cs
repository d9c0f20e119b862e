using System.Text;
using FastLog.Interop.Harness;

namespace FastLog.Interop.Kerberos;

/// <summary>Brokers, kcat and <c>fastlog</c> in the realm of a real KDC.</summary>
public sealed class KerberosTests(Kdc kdc) : IClassFixture<Kdc>, IAsyncLifetime
{
    private const string Broker = "kafka/127.0.0.1";
    private const string Authorizer = "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer";

    private readonly int _port = LoopbackPort.Free();

    public async ValueTask InitializeAsync() => await kdc.StartOnceAsync();

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Fact]
    public async Task Clients_log_in_with_keytabs_and_tickets_and_are_authorized_by_their_short_names()
    {
        await using var broker = await StartAsync(
            Authorizer,
            "super.users=User:alice",
            @"sasl.kerberos.principal.to.local.rules=RULE:[2:$1-$2](Etl-.*)s/\\./_/g/L,DEFAULT");
        var (alice, etl) = (await kdc.LogInAsync("alice"), await kdc.LogInAsync("Etl/db.example"));
        Succeed(await FastLogAsync(kdc.Variables, kdc.LoginOf("alice"), "topic create orders --partitions 1"));

        Fail(await KcatAsync(etl, "-P", "denied\n"), "authorization failed");
        Succeed(await FastLogAsync(
            alice, null, "acl add --allow-principal etl-db_example --producer --topic orders --execute"));
        await Wait.UntilAsync(async () => (await KcatAsync(etl, "-P", "allowed\n")).ExitCode == 0);

        Assert.Equal(["allowed"], Succeed(await KcatAsync(alice, "-C -e -q")).Lines);
        var cached = "com.sun.security.auth.module.Krb5LoginModule required useTicketCache=true "
            + $"ticketCache=\"{alice["KRB5CCNAME"]}\" principal=alice serviceName=kafka;";
        Assert.Equal(["allowed"], Succeed(await FastLogAsync(kdc.Variables, cached, "consume orders")).Lines);
    }

    [Fact]
    public async Task Whoever_is_refused_or_has_no_ticket_can_find_out_why()
    {
        await using var broker = await StartAsync("sasl.kerberos.principal.to.local.rules=RULE:[1:$1]");
        var alice = await kdc.LogInAsync("alice");

        Fail(await FastLogAsync(kdc.Variables, null, "topic list"), "there is no Kerberos ticket (run kinit");
        Fail(await FastLogAsync(alice, null, "topic list", "nobody"), "got no ticket for nobody/127.0.0.1: Server ");
        Fail(await FastLogAsync(alice, null, "topic list", "web"), "SASL_AUTHENTICATION_FAILED");
        await UntilSaidAsync(broker, $"{Broker}@{Kdc.Realm} cannot accept the ticket");
        Fail(await FastLogAsync(alice, kdc.LoginOf("Etl/db.example"), "topic list"), "SASL_AUTHENTICATION_FAILED");
        await UntilSaidAsync(broker, $"fits the principal Etl/db.example@{Kdc.Realm}");
    }

    [Fact]
    public async Task A_new_key_counts_without_a_restart()
    {
        var addKey = $"ktadd -k {kdc.KeytabOf("rotated")} rotated/127.0.0.1";
        await kdc.AdministerAsync("addprinc -randkey rotated/127.0.0.1", addKey);
        await using var broker = await StartAsync($"sasl.jaas.config={kdc.LoginOf("rotated/127.0.0.1")}");
        var before = await kdc.LogInAsync("alice");
        Succeed(await FastLogAsync(before, null, "topic list", "rotated"));

        await kdc.AdministerAsync(addKey);

        Succeed(await FastLogAsync(await kdc.LogInAsync("alice"), null, "topic list", "rotated"));
        Succeed(await FastLogAsync(before, null, "topic list", "rotated"));
    }

    [Theory]
    [InlineData("absent", "absent.keytab' cannot be read: ")]
    [InlineData("alice/else", "has no key of alice/else@FASTLOG.TEST (it has alice@FASTLOG.TEST)")]
    public async Task A_keytab_that_cannot_be_used_stops_the_start(string principal, string reason) => Fail(
        await ExternalProgram.RunAsync(
            TestRunPaths.Server, Server([$"sasl.jaas.config={kdc.LoginOf(principal)}"]), environment: kdc.Variables),
        reason);

    [Fact]
    public async Task A_library_that_cannot_be_loaded_stops_the_start()
    {
        var variables = kdc.Variables;
        var libraries = variables["LD_LIBRARY_PATH"] = Directory.CreateDirectory(kdc.PathOf("libraries")).FullName;
        await File.WriteAllTextAsync(Path.Combine(libraries, "libgssapi_krb5.so.2"), "");

        Fail(
            await ExternalProgram.RunAsync(TestRunPaths.Server, Server([]), environment: variables),
            "GSSAPI needs the library libgssapi_krb5.so.2");
    }

    [Fact]
    public async Task Nodes_log_in_to_each_other_by_default_and_go_on_beyond_the_end_of_their_tickets()
    {
        int[] ports = [_port, LoopbackPort.Free()], controllerPorts = [LoopbackPort.Free(), LoopbackPort.Free()];
        var variables = kdc.Variables;
        variables["KRB5_CONFIG"] = kdc.WriteClientConfig("short.conf", "3s");
        var issuedBefore = Issued();
        await using var first = Start(1);
        await using var second = Start(2);
        await UntilSaidAsync(first, " ready on ");
        await UntilSaidAsync(second, " ready on ");

        // Each new session needs a ticket, and the last one has ended by then.
        await Wait.UntilAsync(() => Issued() >= issuedBefore + 5);

        var alice = await kdc.LogInAsync("alice");
        const string create = "topic create orders --partitions 1 --replication-factor 2";
        await Wait.UntilAsync(async () => await FastLogAsync(alice, null, create) is var result
            && (result.ExitCode == 0 || result.Errors.Contains("exists", StringComparison.Ordinal)));
        await Wait.UntilAsync(async () => (await KcatAsync(alice, "-P -X acks=all", "on both\n")).ExitCode == 0);

        int Issued() => kdc.CountInLog("AS_REQ", "ISSUE", $"{Broker}@{Kdc.Realm} for krbtgt");

        RunningProgram Start(int id) => RunningProgram.Start(
            TestRunPaths.Server,
            Server(
            [
                $"node.id={id}",
                "cluster.id=S2VyYmVyb3NUZXN0Tm9kZQ",
                "process.roles=broker,controller",
                $"controller.quorum.voters=1@127.0.0.1:{controllerPorts[0]},2@127.0.0.1:{controllerPorts[1]}",
                "controller.listener.names=CONTROLLER",
                $"listeners=CLIENTS://127.0.0.1:{ports[id - 1]},CONTROLLER://127.0.0.1:{controllerPorts[id - 1]}",
                "listener.security.protocol.map=CLIENTS:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
                "inter.broker.listener.name=CLIENTS",
                $"listener.name.controller.gssapi.sasl.jaas.config={kdc.LoginOf(Broker)}",
                "listener.name.controller.connections.max.reauth.ms=3000",
                "min.insync.replicas=2",
                Authorizer,
                "super.users=User:kafka;User:alice",
            ]),
            _ => { },
            variables);
    }

    private static ProgramResult Succeed(ProgramResult result)
    {
        Assert.True(result.ExitCode == 0, result.Errors);
        return result;
    }

    private static void Fail(ProgramResult result, string reason) => Assert.True(
        result.ExitCode == 1 && result.Errors.Contains(reason, StringComparison.Ordinal),
        $"Expected exit code 1 and '{reason}', but got {result.ExitCode} and: {result.Errors}");

    private static async Task UntilSaidAsync(RunningProgram node, string text)
    {
        var said = node.Output.FirstAsync(line => line.Contains(text, StringComparison.Ordinal));
        await Task.WhenAny(said, Task.Delay(Wait.Limit * 2));
        Assert.True(said.IsCompleted, $"Expected '{text}' in:\n{node.Output}");
    }

    private string[] Server(string[] properties)
    {
        var home = Directory.CreateDirectory(kdc.PathOf(Guid.NewGuid().ToString("N"))).FullName;
        var file = Path.Combine(home, "server.properties");
        File.WriteAllLines(file,
        [
            $"listeners=CLIENTS://127.0.0.1:{_port}",
            "listener.security.protocol.map=CLIENTS:SASL_PLAINTEXT",
            $"log.dirs={Path.Combine(home, "data")}",
            "http.listeners=",
            "sasl.kerberos.service.name=kafka",
            $"sasl.jaas.config={kdc.LoginOf(Broker)}",
            .. properties,
        ]);
        return ["server", file];
    }

    private async Task<RunningProgram> StartAsync(params string[] properties)
    {
        var broker = RunningProgram.Start(TestRunPaths.Server, Server(properties), _ => { }, kdc.Variables);
        try
        {
            await UntilSaidAsync(broker, " ready on ");
            return broker;
        }
        catch
        {
            await broker.DisposeAsync();
            throw;
        }
    }

    private Task<ProgramResult> FastLogAsync(
        Dictionary<string, string> variables, string? login, string arguments, string service = "kafka") =>
        ExternalProgram.RunAsync(
            TestRunPaths.Server,
            arguments.Split(' '),
            environment: new Dictionary<string, string>(variables)
            {
                ["FASTLOG_BOOTSTRAP_SERVER"] = $"127.0.0.1:{_port}",
                ["FASTLOG_SECURITY_PROTOCOL"] = "SASL_PLAINTEXT",
                ["FASTLOG_SASL_KERBEROS_SERVICE_NAME"] = service,
                ["FASTLOG_SASL_JAAS_CONFIG"] = login ?? "",
            });

    private Task<ProgramResult> KcatAsync(Dictionary<string, string> variables, string arguments, string input = "") =>
        ExternalProgram.RunAsync(
            "kcat",
            [
                "-b", $"127.0.0.1:{_port}", "-t", "orders", "-m", "60", .. arguments.Split(' '),
                "-X", "security.protocol=SASL_PLAINTEXT", "-X", "sasl.mechanisms=GSSAPI",
                // The test has run kinit.
                "-X", "sasl.kerberos.min.time.before.relogin=0",
            ],
            Encoding.UTF8.GetBytes(input),
            variables);
}
