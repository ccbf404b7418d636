using System.Globalization;
using Npgsql;

namespace Contracts.Postgres;

/// <summary>A private schema on the shared server for one test. Skips the test if PostgreSQL is not installed.</summary>
public sealed class PostgresSchemaGround : IDisposable
{
    private static int _count;

    public PostgresSchemaGround()
    {
        PostgresServer.Require();
        Schema = string.Create(CultureInfo.InvariantCulture, $"t{Environment.ProcessId}_{Interlocked.Increment(ref _count)}");
    }

    public string Schema { get; }

    /// <summary>The store's address.</summary>
    public string Address => PostgresServer.Shared.Address(Schema);

    /// <summary>Opens a connection with which the test can inspect and modify the database.</summary>
    public NpgsqlConnection Connect(string settings = "")
    {
        var connection = new NpgsqlConnection($"{PostgresServer.Shared.ConnectionString(Schema)};{settings}");
        connection.Open();
        return connection;
    }

    /// <summary>Executes SQL in the schema.</summary>
    public int Execute(string sql)
    {
        using NpgsqlConnection connection = Connect();
        using var command = new NpgsqlCommand(sql, connection);
        return command.ExecuteNonQuery();
    }

    public void Dispose() => Execute($"drop schema if exists {Schema} cascade");
}
