using System.Text;
using System.Text.Json.Nodes;
using FastLog.Iceberg.Catalogs;

namespace FastLog.Iceberg.Tests.Catalogs;

public sealed class HistoryFilterTests
{
    private const string Snapshots = """
        "snapshots" : [ {"summary": {"snapshot-id": "9"}, "snapshot-id": 1, "sequence-number": 1},
          {"snapshot-id": 3, "sequence-number": 3} , {"sequence-number": 2, "snapshot-id": 2} ]
        """;

    private const string Current = "\"current-snapshot-id\": 2";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData($"{Current}, {Snapshots}", 0, new[] { 2 })]
    [InlineData($"{Current}, {Snapshots}", 1, new[] { 1, 2 })]
    [InlineData($"{Snapshots}, {Current}", 0, new[] { 3 })]
    [InlineData($"{Snapshots}, {Current}", 2, new[] { 2, 3 })]
    public void Only_the_history_is_left_out_wherever_a_piece_ends(string members, int wanted, int[] kept)
    {
        var answer = Encoding.UTF8.GetBytes($$$"""
            { "config": {"snapshots": [1, 2]}, "metadata": {"snapshot-log": [{"a": [1]}, {}], "größe": 1.5e3,
              "properties": {"snapshots": "[\"x\"]"}, {{{members}}}, "metadata-log": [], "statistics": null},
              "after": [[true]] }
            """);
        var expected = JsonNode.Parse(answer)!;
        expected["metadata"]!["snapshot-log"]!.AsArray().Clear();
        expected["metadata"]!["snapshots"]!.AsArray().RemoveAll(one => !kept.Contains((int)one!["snapshot-id"]!));
        var inOrder = expected["metadata"]!["snapshots"]!.AsArray().OrderBy(one => (int)one!["snapshot-id"]!);
        expected["metadata"]!["snapshots"] = new JsonArray([.. inOrder.Select(one => one!.DeepClone())]);

        for (var pieceBytes = 1; pieceBytes <= answer.Length; pieceBytes++)
        {
            var filter = new HistoryFilter(link => link.Id == wanted);
            for (var (start, end) = (0, 0); end < answer.Length;)
            {
                end = Math.Min(answer.Length, end + pieceBytes);
                start += filter.Take(answer.AsSpan(start..end), isLast: end == answer.Length);
            }

            Assert.Equal(expected.ToJsonString(), JsonNode.Parse(filter.Output)!.ToJsonString());
        }
    }

    [Theory]
    [InlineData("")]
    [InlineData("<html>")]
    [InlineData("[]")]
    [InlineData("""{"metadata": {"snapshots": [{"snapshot-id": 1}""")]
    [InlineData("""{"metadata": {"snapshots": [{"snapshot-id": 1},]}}""")]
    [InlineData("""{"metadata": {"snapshots": [], "snapshots": []}}""")]
    public async Task What_is_no_complete_object_is_no_answer(string text) =>
        Assert.Null((await ReadAsync(text)).Json);

    [Fact]
    public async Task A_value_may_be_longer_than_a_piece()
    {
        var text = new string('x', 300_000);

        var (json, sizeBytes) =
            await ReadAsync($$$"""{"a":"{{{text}}}","metadata":{"snapshots":[{"b":"{{{text}}}"}]}}""");

        Assert.Equal((text, text), ((string)json!["a"]!, (string)json["metadata"]!["snapshots"]![0]!["b"]!));
        Assert.Equal(json.ToJsonString().Length, sizeBytes);
    }

    private static Task<AnswerBody> ReadAsync(string text) =>
        AnswerBody.ReadAsync(new MemoryStream(Encoding.UTF8.GetBytes(text)), isWanted: null, () => { }, Token);
}
