using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Operations.Mirrors;

/// <summary>Compares the schemas. They arrive as the records of one topic, but the records of all topics need them.
/// </summary>
internal sealed class SchemaSync(MirrorLink link)
{
    public async Task<Comparison> CompareAsync(MirrorView view, CancellationToken cancellationToken)
    {
        if (view.Mirror.Topics.FirstOrDefault(topic => topic is { Name: InternalTopics.Schemas, IsCopying: true })
            is not { Partitions: [var copy, ..] })
        {
            return Comparison.Of();
        }

        var survey = new OffsetSurvey(link.Source, [copy.Partition]);
        var ends = await survey.AskAsync(StartPosition.Latest, cancellationToken).ConfigureAwait(false);
        survey.RequireAll();
        return copy.EndOffset >= ends[copy.Partition]
            ? Comparison.Of()
            : Comparison.Of(new Difference(
                $"the schemas up to offset {ends[copy.Partition]} are not copied yet", DifferenceKind.Pending));
    }
}
