namespace FastLog.Storage;

/// <summary>How the parts of a log reach its listener without knowing the whole log.</summary>
public interface ILogEvents
{
    void OnAppended(long logEndOffset);

    void OnDurableEndAdvanced(long durableEndOffset);

    void OnFailed(Exception failure);
}
