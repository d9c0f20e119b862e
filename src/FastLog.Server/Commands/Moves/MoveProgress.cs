using FastLog.Client;
using FastLog.Operations.Moves;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Moves;

/// <summary>How far moves are: what is left, how fast that gets less, and when it will be nothing.</summary>
internal sealed class MoveProgress
{
    private readonly CopyRate _rate = new();
    private volatile string _text = "waiting for the brokers";

    /// <summary>One line for people.</summary>
    public string Text => _text;

    /// <summary>Somebody looked.</summary>
    /// <param name="atMs">When, on any clock.</param>
    /// <param name="partitionsCount">Partitions that are still on their way.</param>
    /// <param name="bytesLeft">What they have to copy; -1 when it is not known.</param>
    public void Add(long atMs, int partitionsCount, long bytesLeft)
    {
        var size = ByteSize.Show(bytesLeft) ?? "an unknown amount";
        var left = $"{Plural.Partitions(partitionsCount)} left, {size} to copy";
        _text = _rate.Add(atMs, bytesLeft) is { } forecast
            ? $"{left}, {ByteSize.Show(forecast.BytesPerSecond)}/s, {Age.Show(forecast.LeftMs)} to go"
            : left;
    }
}
