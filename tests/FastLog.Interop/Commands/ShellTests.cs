using System.Text;
using FastLog.Interop.Harness;
using FastLog.Testing.Programs;

namespace FastLog.Interop.Commands;

/// <summary>Several names, profiles, completion and colours, as a shell meets them.</summary>
public sealed class ShellTests(CommandBroker broker) : IClassFixture<CommandBroker>
{
    [Fact]
    public async Task A_refused_name_does_not_stop_the_others()
    {
        await RunAsync("$fastlog topic create one two");

        var result = await broker.ShellAsync("$fastlog topic delete one missing two");

        Assert.Equal((1, "deleted topic one\ndeleted topic two\n"), (result.ExitCode, result.Text));
        Assert.Contains("missing", result.Errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("consume t -g", "Required argument missing for option: '-g'")]
    [InlineData("topic list --json --output yaml", "--json contradicts --output yaml")]
    public async Task A_wrong_option_is_one_line(string line, string message)
    {
        var result = await broker.ShellAsync($"$fastlog {line}");

        Assert.Equal((2, $"fastlog: {message}\n"), (result.ExitCode, result.Errors));
    }

    [Fact]
    public async Task A_profile_without_an_address_is_not_saved()
    {
        using var home = new DataDirectory();

        var result = await broker.ShellAsync($"XDG_CONFIG_HOME={home.Path} $fastlog profile set prod --tls");

        Assert.Contains("repeat the command with -b HOST:PORT", result.Errors, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFiles(home.Path, "*", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task Alter_changes_all_that_was_asked_or_nothing()
    {
        var text = await RunAsync("""
            $fastlog topic create left right --config segment.ms=60000
            $fastlog topic alter left right --partitions 2 --config retention.ms=70000 --delete-config segment.ms
            $fastlog topic alter left --partitions 1 --config retention.ms=80000 && exit 1
            $fastlog topic alter right --partitions 5 --dry-run
            $fastlog topic describe left right --output yaml
            """);

        Assert.Equal(2, text.AsSpan().Count("  configs:\n    retention.ms: \"70000\"\n  partitions:\n"));
        Assert.Equal(2, text.AsSpan().Count("  partitionsCount: 2\n"));
    }

    [Fact]
    public async Task Bash_completes_topics_and_groups() => Assert.Equal(
        "invoices\nbilling\\ \\$team\n",
        await RunAsync("""
            echo x | $fastlog produce invoices >&2
            $fastlog consume invoices --group 'eu:billing $team' --count 1 >&2
            source <($fastlog completion bash)
            for COMP_LINE in 'fastlog topic describe inv' 'fastlog group describe eu:b'; do
              COMP_POINT=${#COMP_LINE} COMPREPLY=()
              # On a busy machine the lookup may give up, as it should.
              until [ ${#COMPREPLY[@]} -gt 0 ]; do _fastlog $fastlog; done
              echo "${COMPREPLY[@]}"
            done
            """));

    [Theory]
    [InlineData("NO_COLOR= $fastlog topic list", true)]
    [InlineData("NO_COLOR= $fastlog topic list | cat", false)]
    [InlineData("NO_COLOR=1 $fastlog topic list", false)]
    public async Task Only_terminals_get_colours(string line, bool isColoured)
    {
        Needs.Program("script");
        var text = await RunAsync($"TERM=xterm SHELL=/bin/sh script -qec '{line}' /dev/null");

        Assert.Contains("TOPIC", text, StringComparison.Ordinal);
        Assert.Equal(isColoured, text.Contains("\e[1m", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_profile_logs_in_over_TLS_from_any_folder_and_keeps_its_password_secret()
    {
        using var home = new DataDirectory();
        await RunAsync($"$fastlog tls dev {home.Path}");
        var closedPort = LoopbackPort.Free();
        await using var closed = await BrokerProcess.StartWithFileAsync((port, data) => $"""
            listeners=PLAINTEXT://127.0.0.1:{port},SASL_SSL://127.0.0.1:{closedPort}
            log.dirs={data}
            sasl.enabled.mechanisms=SCRAM-SHA-512
            ssl.keystore.type=PEM
            ssl.keystore.location={home.Path}/broker.pem
            """);

        var text = await RunAsync(
            $"""
            unset FASTLOG_BOOTSTRAP_SERVER FASTLOG_PROFILE
            export XDG_CONFIG_HOME={home.Path}
            read -r password
            $fastlog user add alice -b {closed.Address} <<<"$password"
            (cd {home.Path} && $fastlog profile set prod -b 127.0.0.1:{closedPort} --ca ca.pem --user alice) \
              <<<"$password"
            echo through | $fastlog produce t --profile prod
            $fastlog profile use prod
            $fastlog profile describe prod
            $fastlog consume -- t
            stat -c %a {home.Path}/fastlog/profiles/prod.properties
            """,
            "secret \"\\ =\u00e4;\n");

        Assert.EndsWith("through\n600\n", text, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", text, StringComparison.Ordinal);
    }

    private async Task<string> RunAsync(string script, string input = "") => (await ExternalProgram.SucceedAsync(
        "bash", ["-ec", script], Encoding.UTF8.GetBytes(input), broker.Environment)).Text;
}
