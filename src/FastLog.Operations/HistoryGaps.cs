using FastLog.Client;

namespace FastLog.Operations;

/// <summary>The words for what the history of changes lacks.</summary>
public static class HistoryGaps
{
    /// <summary>One line about a gap.</summary>
    public static string Describe(HistoryGap gap) =>
        $"{gap.Count} {gap.ResourceType} change(s) of the kind {gap.Kind} "
        + (gap.Users.Count > 0 ? $"by {string.Join(", ", gap.Users)} " : "")
        + $"from {TimeText.Show(gap.FirstTimeMs)} to {TimeText.Show(gap.LastTimeMs)} are missing: "
        + "newer ones pushed them out";
}
