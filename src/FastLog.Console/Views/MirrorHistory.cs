using FastLog.Client;
using FastLog.Operations.Mirrors;

namespace FastLog.WebConsole.Views;

/// <summary>A mirror's lag at one moment; null where it was not known.</summary>
internal sealed record MirrorSample(long AtMs, long? LagRecords, long? LagMs);

/// <summary>The last hour of the mirrors' lag. Sampling begins when a session first looks at a mirror, and goes on
/// after the page closes.</summary>
internal sealed class MirrorHistory
{
    private const int PeriodMsMin = 4_000;
    private const int AgeMsMax = 3_600_000;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, List<MirrorSample>> _mirrors = [];

    /// <summary>Notes that somebody looks at a mirror, and returns its samples up to this one.</summary>
    public IReadOnlyList<MirrorSample> Watch(MirrorStatus mirror, long nowMs)
    {
        lock (_gate)
        {
            _mirrors.TryAdd(mirror.Name, []);
            Add(mirror, nowMs);
            return [.. _mirrors[mirror.Name].Where(sample => sample.AtMs < nowMs), SampleOf(mirror, nowMs)];
        }
    }

    public async Task SampleAsync(AdminClient admin, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            if (_mirrors.Count == 0)
            {
                return;
            }
        }

        if (await Optional.ReadAsync(admin.ListMirrorsAsync, cancellationToken) is not { } listing)
        {
            return;
        }

        lock (_gate)
        {
            foreach (var deleted in _mirrors.Keys.Except(listing.Mirrors.Select(mirror => mirror.Name)).ToList())
            {
                _mirrors.Remove(deleted);
            }

            foreach (var mirror in listing.Mirrors.Where(mirror => _mirrors.ContainsKey(mirror.Name)))
            {
                Add(MirrorStatus.Of(mirror), DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
            }
        }
    }

    private static MirrorSample SampleOf(MirrorStatus mirror, long nowMs) =>
        new(nowMs, mirror.LagRecords, mirror.LagMs);

    private void Add(MirrorStatus mirror, long nowMs)
    {
        var samples = _mirrors[mirror.Name];
        samples.RemoveAll(sample => nowMs - sample.AtMs > AgeMsMax);
        if (samples.Count == 0 || nowMs - samples[^1].AtMs >= PeriodMsMin)
        {
            samples.Add(SampleOf(mirror, nowMs));
        }
    }
}
