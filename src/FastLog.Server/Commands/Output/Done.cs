namespace FastLog.Server.Commands.Output;

/// <summary>What was done to a table or a mirror, such as "paused".</summary>
internal sealed record Done(string Name, string Result);
