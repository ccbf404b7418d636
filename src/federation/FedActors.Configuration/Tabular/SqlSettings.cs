using static FedActors.Configuration.Declarations.Scopes;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Tabular;

/// <summary>The settings of <c>data.sql</c>.</summary>
internal static class SqlSettings
{
    public const string OnlyAtSites =
        "a query belongs in a site's configuration file, because seed nodes neither run nor send queries. Set data.source = declared, "
        + "and select the run's rows with data.set and data.where.";

    private static readonly string[] Connections = ["connection", "connection-file"];

    /// <summary>A secret value, which is never written to an effective configuration or quoted in an error.</summary>
    private static readonly SettingType<string?> Private = TextOrNull with
    {
        Read = (section, name, usual) => section.Json(name) is ['{' or '[', ..]
            ? throw section.Error(name, "found a section or list; expected one text value in double quotes.")
            : TextOrNull.Read(section, name, usual),
        Json = _ => null,
    };

    private static readonly SettingSection<SqlOptions> Query = new SettingSection<SqlOptions>()
        .Set("driver", OneOf<SqlDriver>().OrNull(SqlDriver.Postgresql), o => o.Driver,
            "The kind of database; required with data.source = sql. With driver = host, the node uses a DbDataSource that is "
            + "registered as a service by the .NET application that hosts the node.")
        .Set("connection", Private, o => o.Connection,
            "The driver's connection string, a postgresql:// address, or the path of a SQLite file. Use ${NAME} to read the "
            + "value from an environment variable. The value is never stored, logged or sent.")
            .CountsNever()
        .Set("connection-file", Private, o => o.ConnectionFile,
            "A file that contains the connection string, as an alternative to data.sql.connection. The file is read again for "
            + "each run.")
            .CountsNever()
        .Set("service", TextOrNull, o => o.Service,
            "With driver = host, the service key under which the DbDataSource is registered; null selects the DbDataSource "
            + "that is registered without a key.")
            .CountsNever()
        .Set("query", TextOrNull, o => o.Query,
            "The SELECT statement that returns the table; required with source = sql. It is executed once per run.")
        .Set("timeout", Duration(TimeSpan.FromSeconds(1), TimeSpan.FromDays(1)), o => o.Timeout,
            "The query timeout.").CountsNever()
        .With(CsvSettings.OfQuery, o => o.Table);

    /// <summary>
    /// The settings of <c>data.csv</c> also apply to a query's result unless <c>data.sql</c> overrides them. Error messages
    /// about tables refer to the <c>data.csv</c> settings, so their advice remains correct for queries.
    /// </summary>
    public static SettingSection<DataOptions> Section { get; } = new SettingSection<DataOptions>()
        .Section("sql", Query, o => o.Source == DataSource.Sql ? o.Sql with { Table = o.Csv } : o.Sql, WithSql,
            "A table returned by a SQL query.")
            .CountsWhen(o => o.Source == DataSource.Sql).In((Trainers & Source(DataSource.Sql)).Strictly)
        .Then(Complete);

    private static DataOptions WithSql(DataOptions data, SqlOptions sql)
    {
        if (data.Source != DataSource.Sql)
        {
            return data with { Sql = sql };
        }

        // An omitted list of sections is read as empty, so fall back to data.csv explicitly.
        CsvOptions own = sql.Table, categories = own.Categories.Count > 0 ? own : data.Csv, spellings = own.Table.Spellings.Count > 0 ? own : data.Csv;
        own = own with
        {
            Categories = categories.Categories, Table = own.Table with { Categories = categories.Table.Categories, Spellings = spellings.Table.Spellings },
        };
        return data with { Sql = sql with { Table = own }, Csv = own };
    }

    private static DataOptions Complete(ConfigSection section, DataOptions data)
    {
        ConfigSection sql = section.Section("sql");
        if (data.Source != DataSource.Sql)
        {
            return data is { Source: DataSource.Declared, Sql.Query: not null } ? throw sql.Error("query", OnlyAtSites) : data;
        }

        sql.RequiredString("query");
        string[] given = [.. Connections.Where(sql.HasValue)];
        (string Name, string Problem)? flaw = data.Sql switch
        {
            { Driver: null } => ("driver", "found nothing; expected postgresql, sqlite, odbc or host."),
            { Driver: SqlDriver.Host } when given.Length > 0 => (given[0], "this setting does not apply to driver = host, "
                + "which connects through the hosting application's DbDataSource; remove it."),
            { Driver: not SqlDriver.Host, Service: not null } => ("service",
                "this setting applies only to driver = host; remove it."),
            _ => given.Length > 1 ? (given[1], $"{given[0]} is also set; remove one of the two.") : null,
        };
        return flaw is var (name, problem) ? throw sql.Error(name, problem)
            : given.Length == 0 ? data
            : data with { Sql = data.Sql with { BaseDirectory = ConfigurationLoader.DirectoryOf(sql.OriginOf(given[0])) } };
    }
}
