namespace FastLog.Protocol;

/// <summary>What an AlterMirror request does.</summary>
public enum MirrorAction : sbyte
{
    /// <summary>Makes a mirror without topics.</summary>
    Create = 0,

    /// <summary>Changes its source's address, its properties, its throttle or its notes.</summary>
    Update = 1,

    /// <summary>Creates mirrored topics, or takes over topics that exist.</summary>
    AddTopics = 2,

    /// <summary>Stops copying for now.</summary>
    Pause = 3,

    /// <summary>Copies again, and has failed partitions try again.</summary>
    Resume = 4,

    /// <summary>Ends the copying of topics for good, and opens them for writes.</summary>
    Switch = 5,

    /// <summary>Deletes a mirror that copies no topic any more.</summary>
    Delete = 6,
}
