using FastLog.Client;
using FastLog.Operations.Groups;
using FastLog.Server.Commands;
using FastLog.Server.Commands.Share;

namespace FastLog.Server.Tests.Commands.Groups;

/// <summary>A lag that leaves out a partition says so, also to a program that does not read the error stream.</summary>
public sealed class PartialLagTests
{
    [Theory]
    [InlineData(false, ">=0")]
    [InlineData(true, "\"lagIsPartial\"")]
    public void The_list_of_groups_marks_it(bool isJson, string mark)
    {
        var whole = new SurveyedGroup(
            new("billing", "consumer", "Stable", "classic"), new Dictionary<string, long?> { ["orders"] = 0 });

        Assert.Contains(mark, Listed(whole with { PartialTopics = ["orders"] }), StringComparison.Ordinal);
        Assert.DoesNotContain(mark, Listed(whole), StringComparison.Ordinal);

        string Listed(SurveyedGroup group)
        {
            var shown = new StringWriter();
            GroupOutput.ListWithLag([group], new Dictionary<string, GroupOutlook>(), isJson, shown);
            return shown.ToString();
        }
    }

    [Theory]
    [InlineData(4L, 0L, "lag 0")]
    [InlineData(4L, null, "lag >=0")]
    [InlineData(null, null, "lag >=0")]
    public void A_share_group_marks_it_whether_or_not_it_has_begun_the_partition(long? start, long? lag, string header)
    {
        var shown = new StringWriter();

        new ShareGroupReport("workers", "Stable", 1, 0, [], [new("jobs", 0, 9, 0, 1), new("jobs", 1, start, lag, 1)])
            .WriteTo(shown, showsMembers: false);

        Assert.Contains(header, shown.ToString(), StringComparison.Ordinal);
    }
}
