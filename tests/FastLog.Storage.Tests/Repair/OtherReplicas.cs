namespace FastLog.Storage.Tests.Repair;

/// <summary>The answers of a replica that a test puts beside a log.</summary>
internal sealed record OtherReplicas(bool HaveCopies = false, bool MayRepairSoon = false) : IOtherReplicas;
