using System.Runtime.CompilerServices;
using FastLog.Protocol;

namespace FastLog.Network;

/// <summary>The time that a request has spent in each phase, in ticks of the listener's clock.</summary>
public struct PhaseTimes
{
    /// <summary>How many phases are measured: all before <see cref="RequestPhase.Idle"/>.</summary>
    public const int PhasesCount = (int)RequestPhase.Idle;

    private Ticks _ticks;

    /// <summary>The sum of all phases.</summary>
    public long Total { get; private set; }

    /// <summary>The phase that took longest.</summary>
    public readonly RequestPhase Longest
    {
        get
        {
            var longest = 0;
            for (var phase = 1; phase < PhasesCount; phase++)
            {
                longest = _ticks[phase] > _ticks[longest] ? phase : longest;
            }

            return (RequestPhase)longest;
        }
    }

    public readonly long this[RequestPhase phase] => _ticks[(int)phase];

    internal void Add(RequestPhase phase, long ticks)
    {
        if (phase != RequestPhase.Idle)
        {
            _ticks[(int)phase] += ticks;
            Total += ticks;
        }
    }

    [InlineArray(PhasesCount)]
    private struct Ticks
    {
        private long _first;
    }
}
