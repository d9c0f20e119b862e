namespace FastLog.WebConsole.Views;

/// <summary>A check of 'fastlog cluster health'. Its status is Ok, Warning or Failed. 'causedBy' names the check
/// whose finding explains this one.</summary>
internal sealed record HealthRow(string Name, string Status, string Reason, string? Advice, string? CausedBy);
