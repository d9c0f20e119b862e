namespace FastLog.Client;

/// <summary>What a search has found in a cluster's history of changes.</summary>
/// <param name="Changes">The entries, the newest first.</param>
/// <param name="Gaps">Where entries that may have matched are missing.</param>
public sealed record RecordedHistory(IReadOnlyList<RecordedChange> Changes, IReadOnlyList<HistoryGap> Gaps);

/// <summary>Changes whose entries were pushed out of the history by newer ones of their kind.</summary>
/// <param name="Kind">Their kind, such as <c>config-changed</c>.</param>
/// <param name="ResourceType">Such as <c>topic</c>, <c>group</c> or <c>user</c>.</param>
/// <param name="Count">How many they are.</param>
/// <param name="FirstTimeMs">When the first was made, in milliseconds since 1970.</param>
/// <param name="LastTimeMs">When the last was made.</param>
/// <param name="Users">Who made them: the latest 32, then <c>and more</c>. Empty without Describe on the cluster.
/// </param>
public sealed record HistoryGap(
    string Kind, string ResourceType, long Count, long FirstTimeMs, long LastTimeMs, IReadOnlyList<string> Users);
