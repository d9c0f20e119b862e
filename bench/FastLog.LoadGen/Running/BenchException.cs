using FastLog.Client;
using FastLog.Load.Loads;
using FastLog.Load.Measuring;

namespace FastLog.LoadGen.Running;

/// <summary>A benchmark, or one case of it, cannot go on; the message is for the person who started it.</summary>
internal sealed class BenchException(string message, Exception? cause = null) : Exception(message, cause)
{
    /// <summary>Whether the message says all. Anything else is a defect, and keeps its trace.</summary>
    public static bool IsExpected(Exception e) => e is BenchException or LoadFailedException or KafkaException
        or ProcessGoneException or FormatException or IOException or UnauthorizedAccessException;
}
