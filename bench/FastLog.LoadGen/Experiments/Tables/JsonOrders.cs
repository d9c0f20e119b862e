using System.Text;
using System.Text.Json;
using FastLog.Load.Payloads;

namespace FastLog.LoadGen.Experiments.Tables;

/// <summary>The 45 values of <see cref="AvroOrders"/> as about 1,100 bytes of JSON without a schema.</summary>
internal sealed class JsonOrders
{
    private const int LinesCount = 6;
    private const int LogChars = 100;

    private static readonly string[] States = ["OPEN", "PAID", "SENT"];
    private static readonly string[] Labels = ["channel", "campaign", "device"];

    private readonly Random _random = new(1);
    private readonly TextLines _logLines = new(1);
    private readonly StringBuilder _log = new();
    private long _id;

    public byte[] Next()
    {
        for (_log.Clear(); _log.Length < LogChars;)
        {
            _logLines.Write(_log);
        }

        var buyer = _random.Next(1_000_000);
        return JsonSerializer.SerializeToUtf8Bytes(new
        {
            id = ++_id,
            placed = 1_700_000_000_000 + _id,
            state = States[_random.Next(States.Length)],
            session = _random.GetHexString(32),
            coupon = _id % 2 == 1 ? _random.GetHexString(8) : null,
            buyer = new { id = buyer, email = $"buyer{buyer}@example.com", city = $"City {buyer % 2000}" },
            lines = Enumerable.Range(0, LinesCount).Select(_ => _random.Next(100_000)).Select(item => new
            {
                item,
                title = $"Article {item} of series {item % 977}, size {item % 13}",
                count = _random.Next(1, 10),
                price = _random.Next(100_000) / 100.0,
                store = $"store-{_random.Next(40)}",
            }),
            labels = Labels.ToDictionary(label => label, label => $"{label}-{_random.Next(50)}"),
            log = _log.ToString(0, LogChars),
        });
    }
}
