using System.Data.Common;

namespace FedActors.Data.Sql;

internal enum SqlDriver { Postgresql, Sqlite, Odbc, Host }

/// <summary>Options for a table that is the result of a site's own SQL query.</summary>
internal sealed record SqlOptions
{
    public SqlDriver? Driver { get; init; }

    /// <summary>The connection string. It may contain a password, so it is never logged or stored.</summary>
    public string? Connection { get; init; }

    public string? ConnectionFile { get; init; }

    /// <summary>
    /// For <see cref="SqlDriver.Host"/>, the service key under which the data source is registered; null to use the data source
    /// registered without a key.
    /// </summary>
    public string? Service { get; init; }

    public string? Query { get; init; }

    public TimeSpan Timeout { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>The base directory for the connection file and the SQLite database.</summary>
    public string BaseDirectory { get; init; } = "";

    /// <summary>
    /// The options for reading the query result. With <c>source = sql</c>, <see cref="DataOptions.Csv"/> has the same value.
    /// </summary>
    public CsvOptions Table { get; init; } = new();

    /// <summary>
    /// Resolves a data source that the host application registered, by <see cref="Service"/>; null if there is no host
    /// application. This property is not a configuration setting.
    /// </summary>
    public Func<string?, DbDataSource?>? Hosted { get; init; }

    /// <summary>The rows that the host application supplies instead of a query. This is not a configuration setting.</summary>
    public ProgramRows? Rows { get; init; }

    public override string ToString() => $"{nameof(SqlOptions)} {{ {nameof(Driver)} = {Driver} }}";
}
