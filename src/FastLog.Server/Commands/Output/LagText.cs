using static System.FormattableString;

namespace FastLog.Server.Commands.Output;

/// <summary>A group's lag for people.</summary>
internal static class LagText
{
    /// <summary>A lag as 10, as &gt;=10 if it leaves out partitions, or as a dash if it is not known.</summary>
    public static string Show(long? lag, bool isPartial) =>
        lag is null ? "-" : Invariant($"{(isPartial ? ">=" : "")}{lag}");
}
