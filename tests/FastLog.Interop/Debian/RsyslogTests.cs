using FastLog.Interop.Harness;
using FastLog.Interop.Kcat;
using FastLog.Testing.Programs;

namespace FastLog.Interop.Debian;

/// <summary>rsyslog ships a file with its Kafka output. It opens no socket and no log of the system.</summary>
public sealed class RsyslogTests
{
    [Fact]
    public async Task Every_line_of_a_file_arrives_once_and_in_order()
    {
        Needs.Program("rsyslogd");
        var daemon = DebianFile.PathOf("rsyslog:usr/sbin/rsyslogd");
        var modules = DebianFile.PathOf("rsyslog:usr/lib/*/rsyslog");
        var kafkaOutput = DebianFile.PathOf("rsyslog-kafka:usr/lib/*/rsyslog/omkafka.so");
        using var home = new DataDirectory();
        await using var broker = await BrokerProcess.StartAsync();
        var kcat = new KcatProgram(broker);
        await kcat.ProduceAsync("syslog", "first\n");
        string[] lines = [.. Enumerable.Range(0, 2_000).Select(number => $"session {number} opened for Zoë")];
        await File.WriteAllLinesAsync($"{home.Path}/app.log", lines);
        await File.WriteAllTextAsync($"{home.Path}/rsyslog.conf", $$"""
            global(workDirectory="{{home.Path}}" localHostname="test" net.enableDNS="off" processInternalMessages="on")
            module(load="imfile" mode="polling" pollingInterval="1")
            module(load="{{kafkaOutput}}")
            template(name="line" type="string" string="%syslogtag% %msg%")
            input(type="imfile" file="{{home.Path}}/app.log" tag="app:" ruleset="kafka")
            ruleset(name="kafka") {
              action(type="omkafka" broker="{{broker.Address}}" topic="syslog" template="line"
                confParam=["compression.codec=lz4", "enable.idempotence=true"]
                action.resumeRetryCount="-1" action.resumeInterval="1")
            }
            action(type="omfile" file="/dev/stderr")

            """);
        await using var rsyslog = RunningProgram.Start(
            daemon, ["-n", "-iNONE", "-M", modules, "-f", $"{home.Path}/rsyslog.conf"], _ => { });

        await rsyslog.UntilAsync(async () => (await kcat.ConsumeAsync("syslog")).Count > lines.Length);

        Assert.Equal(0, await rsyslog.TerminateAsync());
        var read = await kcat.RunAsync(["-C", "-q", "-e", "-t", "syslog", "-o", "1"]);
        Assert.Equal(lines.Select(line => $"app: {line}"), read.Lines);
    }
}
