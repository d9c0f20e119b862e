using FastLog.Interop.Harness;

namespace FastLog.Interop.Chaos;

/// <summary>Writes to every partition with kafkajs.</summary>
internal sealed class KafkaJsWriter(RunningProgram program) : IWriter
{
    private const int PauseMs = 5;

    /// <inheritdoc/>
    public bool HasEnded => !program.IsRunning;

    /// <summary>Begins to write.</summary>
    /// <param name="history">Takes down what the script tells.</param>
    /// <param name="servers">What it is given to connect to.</param>
    /// <param name="topic">Where it writes to.</param>
    /// <param name="partitions">How many partitions that has.</param>
    /// <param name="name">With default settings if this begins with <c>plain</c>, else idempotent.</param>
    /// <param name="slowdown">How many times slower than usual it writes.</param>
    public static async Task<KafkaJsWriter> StartAsync(
        History history, string servers, string topic, int partitions, string name, int slowdown) =>
        new(await NodePackage.KafkaJs.StartAsync(
            history.AddLine, "writer.js", servers, topic, $"{partitions}", name, $"{PauseMs * slowdown}"));

    /// <inheritdoc/>
    public async Task StopAsync() =>
        Assert.True(await program.TerminateAsync() == 0, $"A writer with kafkajs failed:\n{program.Output}");

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => program.DisposeAsync();
}
