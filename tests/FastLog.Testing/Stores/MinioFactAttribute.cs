namespace FastLog.Testing.Stores;

/// <summary>A test that needs <see cref="MinioServer"/>.</summary>
public sealed class MinioFactAttribute : FactAttribute
{
    public MinioFactAttribute() => Skip = MinioServer.WhySkipped;
}
