using System.Data.Common;

namespace FedActors.Data.Sql;

internal enum SqlDriver { Postgresql, Sqlite, Odbc, Host }

/// <summary>Options for a table that is the result of a site's own SQL query.</summary>
internal sealed record SqlOptions
{
    public SqlDriver? Driver { get; init; }

    /// <summary>The connection string. It may contain a password and is never written anywhere.</summary>
    public string? Connection { get; init; }

    public string? ConnectionFile { get; init; }

    /// <summary>With <see cref="SqlDriver.Host"/>, the service key of the data source; null for the one without a key.</summary>
    public string? Service { get; init; }

    public string? Query { get; init; }

    public TimeSpan Timeout { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>The base directory for the connection file and the SQLite database.</summary>
    public string BaseDirectory { get; init; } = "";

    /// <summary>How the result is read. With <c>source = sql</c> it is also <see cref="DataOptions.Csv"/>.</summary>
    public CsvOptions Table { get; init; } = new();

    /// <summary>
    /// Resolves a data source of the hosting program by <see cref="Service"/>; null outside such a program. This is not a
    /// setting.
    /// </summary>
    public Func<string?, DbDataSource?>? Hosted { get; init; }

    public override string ToString() => $"{nameof(SqlOptions)} {{ {nameof(Driver)} = {Driver} }}";
}
