namespace FastLog.WebConsole.Views;

/// <summary>A check of 'fastlog cluster health'. Its status is Ok, Warning or Failed. 'causedBy' names the check
/// whose finding explains this one. 'subject' is the id of the group or broker of a 'group' or 'capacity' check.
/// </summary>
public sealed record HealthRow(
    string Name, string Status, string Reason, string? Advice, string? CausedBy, string? Subject);
