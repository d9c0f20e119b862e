using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Operations;

/// <summary>Says what was not done, and why.</summary>
public static class ErrorText
{
    /// <summary>Null when it was done, or needed not to be.</summary>
    public static string? Of(PartitionOutcome outcome) => outcome.ErrorCode switch
    {
        ErrorCode.None or ErrorCode.ElectionNotNeeded => null,
        var error => $"{(string.IsNullOrEmpty(outcome.Message) ? error.Message() : outcome.Message)} ({error.Name()})",
    };
}
