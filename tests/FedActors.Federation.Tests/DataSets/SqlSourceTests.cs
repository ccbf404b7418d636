using System.Data.Common;
using Contracts;
using Contracts.Postgres;
using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Configuration.Sections;
using FedActors.Configuration.Sources;
using FedActors.Configuration.Tabular;
using FedActors.Core;
using FedActors.Data.Requests;
using FedActors.Data.Sources;
using FedActors.Hocon;
using FedActors.Hocon.Values;
using Microsoft.Data.Sqlite;
using Npgsql;

namespace FedActors.Federation.Tests.DataSets;

/// <summary>Contract tests for every database driver, each against a real database.</summary>
public abstract class SqlSourceContract : IDisposable
{
    private const string Columns = "age, dose, ratio, smoker, seen, at_time, moment, ward, died";

    private static readonly string[] WardNames = ["icu", "St. Mary's, \"east\"", "two\nlines", "Gynäkologie"];

    protected TemporaryDirectory Folder { get; } = new();

    /// <summary>The settings of <c>data.sql</c> that reach the database.</summary>
    protected abstract string Connection { get; }

    [Fact]
    public void Typed_values_give_the_same_examples_as_the_table_in_CSV()
    {
        Insert(0, 60, isFirst: true);
        using var file = new Wards([Columns.Replace(" ", "", StringComparison.Ordinal), .. Enumerable.Range(0, 60).Select(row =>
            string.Join(',', CellsOf(row).Select(cell => cell is null ? "" : $"\"{cell.Replace("\"", "\"\"", StringComparison.Ordinal)}\"")))]);

        SiteExamples expected = file.Load("label = died, test-share = 0"), found = Load($"select {Columns} from wards order by age; ", "test-share = 0");

        Assert.Equal(8, expected.Schema!.Columns.Count);
        Assert.Equal(expected.Schema.Columns.Select(column => (column.Name, column.Kind)), found.Schema!.Columns.Select(column => (column.Name, column.Kind)));
        Assert.Equal(expected.Train[0].Features.ToArray(), found.Train[0].Features.ToArray());
        Assert.Equal(expected.Train[0].Labels.ToArray(), found.Train[0].Labels.ToArray());
    }

    [Fact]
    public void Every_row_of_a_query_is_data_and_its_columns_keep_their_types()
    {
        const string Query = "select 'NA' as part, 20240101 as serial, 3 as died union all select 'EU', 20240102, 4 "
            + "union all select null, null, null union all select 'EU', 20240103, 5 union all select 'total', null, 12";
        Insert(0, 1, isFirst: true);
        using SiteRows rows = SiteRows.Open(Options(Query, "").Data, DataRequest.None);

        Assert.Equal((5, 20240102), (rows.Table.Profile.Rows, rows.Table.Profile.Columns[1].Mean));
        Assert.Equal(["EU", "NA", "total"], rows.Table.Profile.Columns[0].Categories.Select(level => level.Value));
    }

    [Theory]
    [InlineData("")]
    [InlineData("sql.group = visitor")]
    public void A_row_keeps_its_side_in_any_order_and_among_more_rows(string data)
    {
        const string Query = "select age, age % 50 as visitor, died from wards order by age";
        Insert(0, 200, isFirst: true);
        string settings = $"test-share = 0.2, sql.numeric = [age]\n{data}";
        int[] before = Wards.AgesOf(Load(Query, settings).Test);

        Insert(200, 50);

        Assert.InRange(before.Length, 16, 64);
        Assert.Equal(before, Wards.AgesOf(Load($"{Query} desc", settings).Test).Where(age => age < 300).Order());
        Assert.Equal(data.Length > 0, before.GroupBy(age => age % 50).All(visits => visits.Count() == 4));
    }

    [Fact]
    public void A_run_keeps_its_snapshot_and_leaves_no_file()
    {
        Insert(0, 20, isFirst: true);
        FederationOptions site = Options("select age, died from wards -- all of them", "test-share = 0");
        using SiteRows rows = SiteRows.Open(site.Data, new() { Where = "age < 104" });

        Execute("delete from wards");

        Assert.Equal([100, 101, 102, 103], Wards.AgesOf(ExampleSources.Require(site with { Data = rows.Data }).Train[0]));
        Assert.Contains("returned no rows", Assert.Throws<MalformedInputException>(() => SiteRows.Open(site.Data, DataRequest.None)).Message, StringComparison.Ordinal);
        Assert.DoesNotContain(Directory.GetFiles(Path.GetTempPath(), "fedactors-rows-*"), path => File.Exists(path) && new FileInfo(path).Length > 0);
    }

    [Theory]
    [InlineData("delete from wards")]
    [InlineData("select age from nowhere")]
    public void A_statement_that_writes_or_fails_is_refused_and_changes_nothing(string query)
    {
        Insert(0, 20, isFirst: true);

        Assert.Equal("data.sql.query", Assert.Throws<MalformedInputException>(() => Load(query)).Origin);
        Assert.Equal(20, Load("select age, died from wards", "test-share = 0").Train[0].Count);
    }

    public virtual void Dispose()
    {
        Folder.Dispose();
        GC.SuppressFinalize(this);
    }

    protected abstract void Execute(string sql);

    protected virtual DbDataSource? Hosted(string? key) => null;

    private protected FederationOptions Options(string query, string data = "")
    {
        FederationOptions run = Texts.Options($"data {{ source = sql, centres = 1, sql {{ {Connection}, query = \"{query}\", label = died, standardise = false }}\n{data} }}");
        return run with { Data = run.Data with { Sql = run.Data.Sql with { Hosted = Hosted } } };
    }

    private protected SiteExamples Load(string query, string data = "") => ExampleSources.Require(Options(query, data));

    protected void Insert(int first, int count, bool isFirst = false)
    {
        static string Literal(string? cell) => cell is null ? "null" : cell is "true" or "false" ? cell : $"'{cell.Replace("'", "''", StringComparison.Ordinal)}'";
        if (isFirst)
        {
            Execute("create table wards (age integer, dose numeric(8, 3), ratio double precision, smoker boolean, seen date, at_time time, moment timestamp, ward text, died boolean)");
        }

        Execute($"insert into wards values {string.Join(", ", Enumerable.Range(first, count).Select(row => $"({string.Join(", ", CellsOf(row).Select(Literal))})"))}");
    }

    private static string?[] CellsOf(int row)
    {
        string[] cells =
        [
            $"{100 + row}", $"{1 + (row % 9)}.{125 * (row % 7):000}", $"-{row % 11}.25e-7", row % 3 == 0 ? "true" : "false", $"2024-02-{1 + (row % 12):00}",
            $"{row % 24:00}:{row % 60:00}:30", $"2023-12-{1 + (row % 28):00} {row % 24:00}:15:00", WardNames[row % 4], row % 2 == 0 ? "false" : "true",
        ];
        return [.. cells.Select((cell, column) => column is > 0 and < 8 && row % 13 == column ? null : cell)];
    }
}

public class SqliteSourceTests : SqlSourceContract
{
    protected override string Connection => $"driver = sqlite, connection = \"{Folder["wards.db"]}\"";

    protected override void Execute(string sql)
    {
        using var connection = new SqliteConnection($"Data Source={Folder["wards.db"]};Pooling=false");
        connection.Open();
        using var command = new SqliteCommand(sql, connection);
        command.ExecuteNonQuery();
    }
}

public sealed class OdbcSourceTests : SqliteSourceTests
{
    public OdbcSourceTests() => Assert.SkipUnless(
        File.Exists("/etc/odbcinst.ini") && File.ReadAllText("/etc/odbcinst.ini").Contains("[SQLite3]", StringComparison.Ordinal)
            && System.Runtime.InteropServices.NativeLibrary.TryLoad("libodbc.so.2", out _),
        "ODBC for SQLite is not installed here: apt-get install libsqliteodbc libodbc2 (or ./fedactors test --all as root) brings it.");

    protected override string Connection => $"driver = odbc, connection = \"Driver=SQLite3;Database={Folder["wards.db"]}\"";
}

public sealed class HostedSourceTests : SqliteSourceTests
{
    protected override string Connection => "driver = host, service = records";

    protected override DbDataSource? Hosted(string? key) =>
        key == "records" ? SqliteFactory.Instance.CreateDataSource($"Data Source={Folder["wards.db"]};Pooling=false") : null;
}

public sealed class PostgresSourceTests : SqlSourceContract
{
    private readonly PostgresSchemaGround _database = new();

    public PostgresSourceTests() => Execute($"create schema {_database.Schema}");

    protected override string Connection => $"driver = postgresql, connection = \"{PostgresServer.Shared.ConnectionString(_database.Schema)}\"";

    [Theory]
    [InlineData("(age - 110) * interval '400 days 12 hours'", "(age - 110) * 400.5")]
    [InlineData("case when age = 101 then '-infinity' else age::numeric end", "nullif(age, 101)")]
    [InlineData("(age - 99)::money", "age - 99")]
    [InlineData("(age - 99) * interval '1 day' + interval '2 hours'", "((age - 99) * 24 + 2) || ':00:00'")]
    [InlineData("(seen || ' 12:00:00+02')::timestamptz", "seen + time '10:00'")]
    [InlineData("case when age = 101 then 'infinity' when age = 102 then 'nan' else age::real end", "case when age not in (101, 102) then age end")]
    public void Types_of_its_own_are_read_as_their_plain_values(string typed, string plain)
    {
        Insert(0, 30, isFirst: true);
        float[] Of(string value) => Load($"select {value} as x, smoker, died from wards order by age", "test-share = 0, sql.numeric = [x]").Train[0].Features.ToArray();

        Assert.Equal(Of(plain), Of(typed));
        Assert.True(Of(typed).Distinct().Count() > 10);
    }

    [Fact]
    public void A_function_that_writes_is_refused_and_a_slow_query_is_ended()
    {
        Execute("create sequence s");

        Assert.Contains("read-only", Assert.Throws<MalformedInputException>(() => Load("select nextval('s'), 1 as died")).Message, StringComparison.Ordinal);
        Assert.Contains("statement timeout", Assert.Throws<MalformedInputException>(() => Load("select pg_sleep(600)::text, 1 as died", "sql.timeout = 1 s")).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_address_in_a_file_connects_and_is_read_for_each_run()
    {
        Insert(0, 20, isFirst: true);
        var server = new NpgsqlConnectionStringBuilder(PostgresServer.Shared.ConnectionString(""));
        string Address(string password) => $"postgresql://{server.Username}:{password}@{server.Host}:{server.Port}/{server.Database}?sslmode=disable\n";
        DataOptions site = Options($"select age, died from {_database.Schema}.wards", $"sql {{ connection = null, connection-file = \"{Folder["secret"]}\" }}").Data;

        File.WriteAllText(Folder["secret"], Address("Expired7"));
        string refusal = Assert.Throws<MalformedInputException>(() => SiteRows.Open(site, DataRequest.None)).ToString();
        File.WriteAllText(Folder["secret"], Address(server.Password!));
        using SiteRows rows = SiteRows.Open(site, DataRequest.None);

        Assert.Equal(20, rows.Table.Profile.Rows);
        Assert.Contains("password authentication failed", refusal, StringComparison.Ordinal);
        Assert.DoesNotContain("Expired7", refusal, StringComparison.Ordinal);
    }

    public override void Dispose()
    {
        _database.Dispose();
        base.Dispose();
    }

    protected override void Execute(string sql) => _database.Execute(sql);
}

public sealed class SqlSettingsTests
{
    private const string Query = "query = \"select 1\", label = y";

    [Theory]
    [InlineData("postgresql", "Pasword=Hunter2;Hunter2=1")]
    [InlineData("postgresql", "jdbc:postgresql://u:Hunter2@/d?sslmode=require")]
    [InlineData("postgresql", "Port=Hunter2")]
    [InlineData("postgresql", "postgresql://u:1/Hunter2#?@127.0.0.1:port/d")]
    [InlineData("sqlite", "Data Source=absent/ward.db;Password=Hunter2")]
    [InlineData("odbc", "Driver=Hunter2;PWD=Hunter2")]
    public void A_password_is_in_no_error_and_no_effective_configuration(string driver, string connection)
    {
        FederationOptions run = Texts.Options($"data {{ source = sql, sql {{ driver = {driver}, connection = \"{connection}\", {Query} }} }}");
        Exception error = Assert.Throws<MalformedInputException>(() => SiteRows.Open(run.Data, DataRequest.None));

        Assert.DoesNotContain("hunter2", $"{error} {EffectiveConfiguration.Json(run)} {run.Data}", StringComparison.OrdinalIgnoreCase);
        Assert.Equal(run.Configuration, Texts.Options(EffectiveConfiguration.Json(run)).Configuration);
    }

    [Theory]
    [InlineData("DSN=ward;PWD={QQ;ZZ=}}XX};UID=reader")]
    [InlineData("Password=\"QQ;ZZ=\"\"XX\";Database=ward;Username=reader")]
    public void A_driver_cannot_quote_a_piece_of_a_password(string connection) => Assert.Equal(
        "ward, reader: *** *** ***", FedActors.Data.Sql.SqlConnections.WithoutSecrets("ward, reader: QQ ZZ XX", connection));

    [Fact]
    public void An_address_keeps_a_password_with_special_characters_whole()
    {
        FederationOptions run = Texts.Options(
            $"data {{ source = sql, sql {{ driver = postgresql, connection = \"postgres://u:1/a?b#c@d@db/ward\", {Query} }} }}");
        using System.Data.Common.DbConnection connection = FedActors.Data.Sql.SqlConnections.Create(run.Data.Sql);
        var read = new NpgsqlConnectionStringBuilder(connection.ConnectionString);

        Assert.Equal(("db", "ward", "1/a?b#c@d"), (read.Host, read.Database, read.Password));
    }

    [Theory]
    [InlineData("source = declared, sql.query = \"select 1\"", "a site's configuration file")]
    [InlineData($"source = sql, sql {{ {Query} }}", "data.sql.driver")]
    [InlineData("source = sql, sql { driver = odbc, label = y }", "data.sql.query")]
    [InlineData("source = sql, sql { driver = odbc, query = q }", "data.sql.label")]
    [InlineData($"source = sql, sql {{ driver = odbc, connection = a, connection-file = b, {Query} }}", "remove one of the two")]
    public void Settings_that_describe_no_source_are_refused(string data, string problem) =>
        Assert.Contains(problem, Assert.Throws<HoconException>(() => Texts.Options($"data {{ {data} }}")).Message, StringComparison.Ordinal);

    [Fact]
    public void A_seed_runs_no_query() => Assert.Contains("a site's configuration file", Assert.Throws<HoconException>(
        () => TabularSettings.Reader.ReadSeed(Texts.Section($"data {{ source = sql, sql {{ driver = sqlite, {Query} }} }}"))).Message, StringComparison.Ordinal);

    [Fact]
    public void Settings_of_data_csv_apply_to_a_query_unless_data_sql_sets_them()
    {
        DataOptions data = Texts.Options($"data {{ source = sql, csv {{ label = z, missing = [-9], spellings {{ a = b }} }}, sql {{ driver = odbc, {Query} }} }}").Data;

        Assert.Equal(("y", "-9", "b"), (data.Label, data.Csv.Table.MissingWords!.Single(), data.Csv.Table.Spellings.Single().To));
    }
}
