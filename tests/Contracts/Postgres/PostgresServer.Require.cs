namespace Contracts.Postgres;

/// <content>The part that depends on xUnit. It is separate so that benchmarks can use the server too.</content>
public sealed partial class PostgresServer
{
    /// <summary>Skips the current test, giving the reason, if PostgreSQL is not installed.</summary>
    public static void Require() => Assert.SkipWhen(Missing is not null, Missing ?? "");
}
