using System.Diagnostics;
using System.Globalization;
using FastLog.Interop.Harness;

namespace FastLog.Interop.Commands;

/// <summary><c>fastlog consume</c> while its topic is deleted and made anew.</summary>
public sealed class RecreatedTopicTests(CommandBroker broker) : IClassFixture<CommandBroker>
{
    private const int NewRecords = 500;
    private static readonly TimeSpan WaitTimeMax = TimeSpan.FromSeconds(60);

    [Theory]
    [InlineData("plain", "--follow")]
    [InlineData("classic", "--group classic")]
    [InlineData("modern", "--group modern --group-protocol consumer")]
    public async Task The_new_topic_is_read_from_its_first_record(string topic, string options)
    {
        await using var admin = broker.OpenAdmin();
        await admin.CreateTopicAsync(new(topic));
        await broker.WriteAsync(topic, 100);
        var lines = new OutputLines();
        using var consumer = new Process
        {
            StartInfo = ExternalProgram.StartInfo(
                "sh", ["-c", $"exec $fastlog consume {topic} {options}"], broker.Environment),
        };
        consumer.OutputDataReceived += (_, e) => lines.Add(e.Data);
        var errors = new OutputLines();
        consumer.ErrorDataReceived += (_, e) => errors.Add(e.Data);
        consumer.Start();
        consumer.BeginOutputReadLine();
        consumer.BeginErrorReadLine();
        try
        {
            await lines.FirstAsync(line => line == "100").WaitAsync(WaitTimeMax);
            // Held for a moment, as by a slow network, it finds the new topic longer than the old one was.
            await SignalAsync(consumer, "STOP");
            await admin.DeleteTopicAsync(topic);
            await admin.CreateTopicAsync(new(topic));
            await broker.WriteAsync(topic, NewRecords, "new-");
            await SignalAsync(consumer, "CONT");
            await lines.FirstAsync(line => line == $"new-{NewRecords}").WaitAsync(WaitTimeMax);
            Assert.Equal(
                NewRecords,
                lines.Lines.Where(line => line.StartsWith("new-", StringComparison.Ordinal)).Distinct().Count());
            Assert.NotNull(
                await errors.FirstAsync(line => line.Contains("deleted and recreated", StringComparison.Ordinal))
                    .WaitAsync(WaitTimeMax));
        }
        finally
        {
            consumer.Kill();
        }
    }

    private static async Task SignalAsync(Process process, string signal) =>
        await ExternalProgram.SucceedAsync(
            "sh", ["-c", $"kill -{signal} {process.Id.ToString(CultureInfo.InvariantCulture)}"]);
}
