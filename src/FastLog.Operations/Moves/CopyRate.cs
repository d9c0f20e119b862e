namespace FastLog.Operations.Moves;

/// <summary>How fast moves get on.</summary>
/// <param name="BytesPerSecond">By how much the bytes to copy get less. What is written meanwhile counts against it.
/// </param>
/// <param name="LeftMs">When nothing will be left at that rate.</param>
public sealed record CopyForecast(long BytesPerSecond, long LeftMs);

/// <summary>Works out the rate of moves from looks at what they have left to copy.</summary>
public sealed class CopyRate
{
    /// <summary>The rate is that of so long.</summary>
    private const long WindowMs = 30_000;

    private readonly Lock _gate = new();
    private readonly Queue<(long AtMs, long BytesLeft)> _looks = new();

    /// <summary>Somebody looked.</summary>
    /// <param name="atMs">When, on any clock.</param>
    /// <param name="bytesLeft">What is left to copy. At 0 the moves have ended, and the next look is of others.
    /// -1 is a look that could not tell.</param>
    /// <returns>Null until what is left has become less.</returns>
    public CopyForecast? Add(long atMs, long bytesLeft)
    {
        if (bytesLeft < 0)
        {
            return null;
        }

        lock (_gate)
        {
            _looks.Enqueue((atMs, bytesLeft));
            while (atMs - _looks.Peek().AtMs > WindowMs)
            {
                _looks.Dequeue();
            }

            var (copied, tookMs) = (_looks.Peek().BytesLeft - bytesLeft, atMs - _looks.Peek().AtMs);
            if (bytesLeft == 0)
            {
                _looks.Clear();
            }

            return copied > 0 && tookMs > 0
                ? new(copied * 1000 / tookMs, (long)((double)bytesLeft * tookMs / copied))
                : null;
        }
    }
}
