using System.ComponentModel;

namespace FastLog.Coordination.Regexes;

/// <content>What released programs use here.</content>
public sealed partial class TopicPattern
{
    /// <summary>UTF-16 units that a pattern may have in any release.</summary>
    [Obsolete("Patterns may be longer. TryParse refuses those that are too long.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public const int LengthMax = 4_096;

    /// <summary>Instructions that a pattern may compile to in any release.</summary>
    [Obsolete("Patterns may be larger. TryParse refuses those that are too large.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public const int SizeMax = 2_048;
}
