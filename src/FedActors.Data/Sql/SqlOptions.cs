using System.Data.Common;

namespace FedActors.Data.Sql;

internal enum SqlDriver { Postgresql, Sqlite, Odbc, Host }

/// <summary>A table that is the result of a query which the site wrote.</summary>
internal sealed record SqlOptions
{
    public SqlDriver? Driver { get; init; }

    /// <summary>It may hold a password, and is never written anywhere.</summary>
    public string? Connection { get; init; }

    public string? ConnectionFile { get; init; }

    /// <summary>With <see cref="SqlDriver.Host"/>: the key of the service; null for the one without a key.</summary>
    public string? Service { get; init; }

    public string? Query { get; init; }

    public TimeSpan Timeout { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>The folder that a connection file and a SQLite database are relative to.</summary>
    public string BaseDirectory { get; init; } = "";

    /// <summary>How the result is read. With <c>source = sql</c> it is also <see cref="DataOptions.Csv"/>.</summary>
    public CsvOptions Table { get; init; } = new();

    /// <summary>Finds a data source of the hosting program by <see cref="Service"/>; null outside such a program. It is no setting.</summary>
    public Func<string?, DbDataSource?>? Hosted { get; init; }

    public override string ToString() => $"{nameof(SqlOptions)} {{ {nameof(Driver)} = {Driver} }}";
}
