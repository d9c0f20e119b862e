using FastLog.Storage.Checkpoints;

namespace FastLog.Storage;

/// <content>What the broker keeps here for <c>fastlog top</c>.</content>
public sealed partial class LogDirectory
{
    /// <summary>When topics were last used, by their ids. Only the threads of <see cref="Disk"/> may use it.</summary>
    public SideFile<Dictionary<Guid, TopicUse>> TopicUses => new TopicUseFile(_files, DirectoryPath);
}
