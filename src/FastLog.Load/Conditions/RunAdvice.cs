namespace FastLog.Load.Conditions;

/// <summary>What a user can do about a topic that is in the way, or about a comparison that would be unfair.</summary>
internal static class RunAdvice
{
    private const string Fair = "For a fair comparison, run both sides with --flush-messages 1.";

    /// <summary>Names the cluster, so that the pasted command cannot delete a topic of the default one.</summary>
    public static string OnExistingTopic(string topic, string bootstrapServers) =>
        "name another with --topic, or, if an earlier benchmark left it, run "
        + $"'fastlog topic delete {topic} -b {bootstrapServers}' with this run's --command-config or --profile, if any";

    /// <summary>Returns two lines for a run that leaves syncing to the cluster, or none if that is unknown.</summary>
    public static string OnSync(bool? isSynced) => isSynced switch
    {
        true => $"This cluster syncs to disk before it acknowledges, and Kafka by default does not.\n{Fair}\n",
        false => $"This cluster acknowledges before it syncs to disk, and FastLog by default syncs first.\n{Fair}\n",
        null => "",
    };
}
