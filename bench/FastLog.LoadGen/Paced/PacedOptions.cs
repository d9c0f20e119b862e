using FastLog.LoadGen.Suite.Targets;

namespace FastLog.LoadGen.Paced;

/// <summary>The extent of a run. <see cref="PacedCommand"/> describes each value.</summary>
internal sealed record PacedOptions(int CapMegabytesPerSecond, TimeSpan Duration, TimeSpan Lead, TimeSpan Behind);

/// <summary>A column of the table: a broker, and whether its topics are told to sync.</summary>
internal sealed record Contender(string Name, Target Target, bool IsToldToSync = false)
{
    public static IEnumerable<Contender> Of(Target target) => target.IsPeer
        ? [new($"{target.Name}, defaults", target), new($"{target.Name}, flush.messages=1", target, IsToldToSync: true)]
        : [new(target.Name, target)];
}
