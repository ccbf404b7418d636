using System.Diagnostics;
using Contracts.Postgres;

namespace Shared;

/// <summary>A private PostgreSQL primary and its synchronous replica, whose connection a test can cut.</summary>
internal sealed class PostgresPair : IAsyncDisposable
{
    private const string Waiting = "from pg_stat_activity where wait_event = 'SyncRep'";

    private readonly FaultyProxy _line;

    public PostgresPair()
    {
        PostgresServer.Require();
        Primary = new PostgresServer();

        // This default hides the warning with which the server reports a cancelled wait.
        Primary.Administer("alter database fedactors set client_min_messages = error");
        _line = new FaultyProxy(Primary.Port);
        Replica = Primary.StartReplica(_line.Port);
        Primary.Administer("alter system set synchronous_standby_names = '*'");
        Primary.Administer("select pg_reload_conf()");
        Await("select count(*) from pg_stat_replication where sync_state = 'sync'");
    }

    public PostgresServer Primary { get; }

    public PostgresServer Replica { get; }

    /// <summary>A store's address. It lists the replica first, so that the primary has to be sought.</summary>
    public string Address => Primary.Address("paired").Replace("@", $"@127.0.0.1:{Replica.Port},", StringComparison.Ordinal)
        + "&target_session_attrs=read-write";

    public void CutReplica()
    {
        _line.IsRefusing = true;
        _line.CutAll();
    }

    public void ReconnectReplica()
    {
        _line.IsRefusing = false;
        Await("select count(*) from pg_stat_replication where sync_state = 'sync'");
    }

    public void PromoteReplica() => Assert.Equal(true, Replica.Administer("select pg_promote()"));

    public void AwaitWaitingCommit() => Await($"select count(*) {Waiting}");

    /// <summary>Makes the commits that wait for the replica visible. Their sessions are told that they have succeeded.</summary>
    public void CancelWaitingCommits() => Primary.Administer($"select count(pg_cancel_backend(pid)) {Waiting}");

    /// <summary>Makes the commits that wait for the replica visible, and closes their connections.</summary>
    public void TerminateWaitingCommits() => Primary.Administer($"select count(pg_terminate_backend(pid)) {Waiting}");

    public async ValueTask DisposeAsync()
    {
        await _line.DisposeAsync();
        Replica.Dispose();
        Primary.Dispose();
    }

    private void Await(string count)
    {
        for (long since = Stopwatch.GetTimestamp(); Primary.Administer(count) is 0L; Thread.Sleep(10))
        {
            Assert.True(Stopwatch.GetElapsedTime(since) < TimeSpan.FromSeconds(60), $"This stayed zero: {count}");
        }
    }
}
