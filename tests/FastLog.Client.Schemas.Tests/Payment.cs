using Avro;
using Avro.Specific;

namespace FastLog.Client.Schemas.Tests;

/// <summary>What avrogen would generate for a record with a decimal.</summary>
public sealed class Payment : ISpecificRecord
{
    public const string Text = """
        {"type":"record","name":"Payment","namespace":"FastLog.Client.Schemas.Tests",
         "fields":[{"name":"amount","type":{"type":"bytes","logicalType":"decimal","precision":9,"scale":2}}]}
        """;

    public AvroDecimal Amount { get; set; }

    public Schema Schema { get; } = Schema.Parse(Text);

    public object Get(int fieldPos) => Amount;

    public void Put(int fieldPos, object fieldValue) => Amount = (AvroDecimal)fieldValue;
}
