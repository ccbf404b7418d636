using System.Diagnostics;
using Contracts.Postgres;
using FedActors.Bench.Harness;
using FedActors.Data.Options;
using FedActors.Data.Requests;
using FedActors.Data.Sources;
using FedActors.Data.Sql;
using FedActors.Data.Tables;
using Npgsql;

namespace FedActors.Bench.Tables;

/// <summary>
/// Compares reading a query's result with COPY to a file and with reading the same table as CSV. Reports the best wall-clock
/// times.
/// </summary>
internal static class SqlBench
{
    private const int Columns = 30, Turns = 3;
    private const string Query = "select * from measurements";

    public static void Postgres(BenchReport report)
    {
        int rows = report.IsQuick ? 100_000 : 1_000_000;
        if (PostgresServer.Missing is { } missing)
        {
            report.Skip("rows from PostgreSQL", missing);
            return;
        }

        using var files = new TableFiles();
        using var server = new PostgresServer();
        string path = files.Write(rows, Columns), connection = server.ConnectionString("public");
        Fill(connection, path);
        var csv = new DataOptions { Source = DataSource.Csv, Csv = new() { File = path, Table = new() { Label = "y" } } };
        DataOptions sql = csv with { Source = DataSource.Sql, Sql = new() { Driver = SqlDriver.Postgresql, Connection = connection, Query = Query } };

        Action[] ways = [() => Copy(connection, path), () => Read(sql, isNode: false), () => Read(sql, isNode: true), () => Read(csv, isNode: true)];
        (double Seconds, double Peak)[][] turns = [.. Enumerable.Range(0, Turns).Select(_ => ways.Select(Measure).ToArray())];
        double Seconds(int way) => turns.Min(turn => turn[way].Seconds);
        double Peak(int way) => turns.Min(turn => turn[way].Peak);

        report.Peer($"COPY of {rows:#,0} rows x {Columns} columns to a file", Seconds(0), "s");
        report.Ours("query to examples in fedactors run, time relative to COPY", Seconds(1) / Seconds(0), "times", atMost: 2);
        report.Ours("query to examples at a node, with fingerprints, time relative to "
            + "COPY", Seconds(2) / Seconds(0), "times", atMost: 2);
        report.Peer("a node's peak memory with the same table as CSV", Peak(3) / 1e6, "MB");
        report.Ours("peak memory with the query, relative to CSV", Peak(2) / Peak(3), "times", atMost: 1.1);
    }

    private static void Fill(string connectionString, string path)
    {
        using var connection = new NpgsqlConnection(connectionString);
        connection.Open();
        IEnumerable<string> columns = Enumerable.Range(0, Columns - 1).Select(i => $"x{i} {(i % 3) switch { 0 => "integer", 1 => "numeric", _ => "float8" }}");
        using var command = new NpgsqlCommand($"create unlogged table measurements ({string.Join(", ", columns)}, y boolean)", connection) { CommandTimeout = 0 };
        command.ExecuteNonQuery();
        using (FileStream file = File.OpenRead(path))
        using (var rows = (StreamWriter)connection.BeginTextImport("copy measurements from stdin (format csv, header)"))
        {
            file.CopyTo(rows.BaseStream);
        }

        // The first scan of new rows would also write their hint bits.
        command.CommandText = "vacuum measurements";
        command.ExecuteNonQuery();
    }

    private static void Copy(string connectionString, string path)
    {
        using var connection = new NpgsqlConnection(connectionString);
        connection.Open();
        using FileStream file = File.Create($"{path}.copy", 1 << 16);
        using var rows = (StreamReader)connection.BeginTextExport($"copy ({Query}) to stdout (format csv, header)");
        rows.BaseStream.CopyTo(file);
    }

    private static void Read(DataOptions data, bool isNode)
    {
        using SiteRows rows = isNode ? SiteRows.Open(data, DataRequest.None) : SiteRows.OpenLocal(data, null);
        GC.KeepAlive(isNode ? rows.Fingerprints : null);
        TableRows read = rows.Table.Read(SchemaFit.Of(rows.Table.Profile, rows.Table.Options));
        rows.AreTestRows(read.Lines, share: 0.1, seed: 1);
    }

    private static (double Seconds, double Peak) Measure(Action work)
    {
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        if (OperatingSystem.IsLinux())
        {
            // Resets this process's peak resident size.
            File.WriteAllText("/proc/self/clear_refs", "5");
        }

        long start = Stopwatch.GetTimestamp();
        work();
        using var process = Process.GetCurrentProcess();
        return (Stopwatch.GetElapsedTime(start).TotalSeconds, process.PeakWorkingSet64);
    }
}
