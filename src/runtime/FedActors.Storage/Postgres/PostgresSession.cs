using System.Data;
using Npgsql;

namespace FedActors.Storage.Postgres;

/// <summary>One operation's use of a connection. It notes whether the replica has confirmed the operation's commit.</summary>
internal sealed class PostgresSession : SqlSession, IDisposable
{
    private const int ConfirmSeconds = 3;

    private const string HasReplica = "select current_setting('synchronous_standby_names') <> '' and not pg_is_in_recovery()";

    // A commit waits for the replica only if its transaction has written to the log. This write needs no table and no lock.
    private const string WriteToLog = "select pg_logical_emit_message(true, 'fedactors', ''::text)";

    private bool _hasChangedRows, _isWarned;

    public PostgresSession(NpgsqlConnection connection)
    {
        Connection = connection;
        connection.Notice += NoteWarning;
    }

    public NpgsqlConnection Connection { get; }

    /// <summary>How long the operation has given the lease to this process; zero if it has not.</summary>
    public TimeSpan LeaseTerm { get; set; }

    /// <summary>
    /// Whether a commit may have ended without its confirmation. If the wait for the replica is cancelled, the server reports
    /// success, and adds a warning without a code of its own. Every warning therefore counts.
    /// </summary>
    public bool IsInDoubt => _isWarned || Connection.State != ConnectionState.Open;

    /// <summary>Whether the operation has written to the log. A repeated write that finds its row has not.</summary>
    public bool HasWritten => _hasChangedRows || LeaseTerm > TimeSpan.Zero;

    public override NpgsqlCommand Statement(string sql, params ReadOnlySpan<object?> values)
    {
        var command = new NpgsqlCommand(sql, Connection);
        foreach (object? value in values)
        {
            object bound = value is Sha256Digest digest ? digest.ToArray() : value ?? DBNull.Value;
            command.Parameters.Add(new NpgsqlParameter { Value = bound });
        }

        return command;
    }

    public override int Execute(string sql, params ReadOnlySpan<object?> values)
    {
        int changed = base.Execute(sql, values);
        _hasChangedRows |= changed > 0;
        return changed;
    }

    /// <summary>
    /// Waits until the synchronous replica, if there is one, has every commit that is visible so far. The log is replicated in
    /// order, so one later write confirms them all.
    /// </summary>
    /// <returns>False if the replica has not answered in time, or the wait was cancelled.</returns>
    public bool TryConfirm()
    {
        if (Scalar(HasReplica) is false)
        {
            return true;
        }

        _isWarned = false;
        using NpgsqlCommand write = Statement(WriteToLog);
        write.CommandTimeout = Math.Min(ConfirmSeconds, Connection.CommandTimeout);
        try
        {
            write.ExecuteNonQuery();
            return !IsInDoubt;
        }
        catch (NpgsqlException error) when (error.InnerException is TimeoutException)
        {
            return false;
        }
    }

    public void Dispose()
    {
        Connection.Notice -= NoteWarning;
        Connection.Dispose();
    }

    private void NoteWarning(object sender, NpgsqlNoticeEventArgs told) =>
        _isWarned |= told.Notice.InvariantSeverity == "WARNING";
}
