using System.Globalization;
using Contracts;
using FedActors.Core;
using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.Rounds;
using FedActors.Storage.Failures;
using FedActors.Storage.Opening;
using FedActors.Storage.Postgres;
using Npgsql;

namespace FedActors.Storage.Tests.Postgres;

/// <summary>Tests the error messages for a faulty or misconfigured shared store (rows 45 to 50 of tests/FAULTS.md).</summary>
public sealed class PostgresErrorsTests : IDisposable
{
    private readonly PostgresGround _ground = new();

    public void Dispose() => _ground.Dispose();

    [Fact]
    public void Wrong_password_is_told_without_showing_it()
    {
        MalformedInputException error = Assert.Throws<MalformedInputException>(() => StoreFactory.Open(Own() with { Password = "s3cret" }));

        Assert.StartsWith($"{Own()}: opening the store failed: password authentication failed", error.Message);
        Assert.EndsWith("Check the user name and the password, which is read from PGPASSWORD, PGPASSFILE or the store address.", error.Message);
        Assert.DoesNotContain("s3cret", error.ToString());
    }

    [Fact]
    public void Database_that_is_not_there_is_told()
    {
        MalformedInputException error = Assert.Throws<MalformedInputException>(() => StoreFactory.Open(Own() with { Database = "nowhere" }));

        Assert.EndsWith("database \"nowhere\" does not exist (3D000). Create the database, or correct its name in the address.", error.Message);
    }

    [Fact]
    public void Server_that_is_not_there_is_told_as_something_that_may_pass()
    {
        StoreException error = Assert.Throws<StoreException>(() => StoreFactory.Open(Own(server => server with { Port = 1 })));

        Assert.Contains("127.0.0.1:1/fedactors", error.Message);
        Assert.Contains("opening the store failed. The database is unreachable (Connection refused).", error.Message);
    }

    [Fact]
    public void Newer_tables_are_refused_and_left_alone()
    {
        _ground.Schema.Execute("update store set value = '99' where key = 'schema'");

        MalformedInputException error = Assert.Throws<MalformedInputException>(() => _ground.Open());

        Assert.EndsWith("the store's tables have version 99; this program supports versions up to 1. Use a newer release; nothing was changed.", error.Message);
    }

    [Fact]
    public void Store_of_another_federation_is_refused()
    {
        _ground.Open(new StoreOptions { Federation = "hospitals" });

        MalformedInputException error = Assert.Throws<MalformedInputException>(() => _ground.Open(new StoreOptions { Federation = "banks" }));

        Assert.Contains("the store belongs to the federation \"hospitals\", not to \"banks\".", error.Message);
    }

    [Fact]
    public void Missing_table_is_named()
    {
        _ground.Schema.Execute("drop table lives; drop table sites");

        MalformedInputException error = Assert.Throws<MalformedInputException>(() => _ground.Open());

        Assert.Contains("the tables sites, lives of the store are missing. Restore the schema from a backup", error.Message);
    }

    [Fact]
    public void Schema_that_disappears_later_stops_commits_in_words()
    {
        Epoch epoch = _ground.Lead(SomeSeeds.A);
        _ground.Schema.Execute($"drop schema {_ground.Schema.Schema} cascade");

        MalformedInputException error = Assert.Throws<MalformedInputException>(
            () => _ground.First.OpenJournal(SomeSeeds.A).Append(Records.Make(1, epoch, null)));

        Assert.Contains("appending round 1 of run run failed: relation \"lease\" does not exist (42P01). A table is missing or has been altered", error.Message);
        Assert.Throws<MalformedInputException>(() => _ground.First.Lease.Claim(SomeSeeds.Claim(SomeSeeds.A)));
    }

    [Fact]
    public void Role_that_may_not_connect_is_told_that_privilege()
    {
        var refused = new PostgresException("permission denied", "FATAL", "FATAL", PostgresErrorCodes.InsufficientPrivilege);

        Assert.EndsWith("CONNECT on the database.", PostgresErrors.Of(refused, "postgres://db", "opening the store").Message);
    }

    [Fact]
    public void Lease_deleted_by_hand_fences_its_holder_and_comes_back_with_a_greater_epoch()
    {
        _ground.Lead(SomeSeeds.A);
        Epoch epoch = _ground.Lead(SomeSeeds.A);
        _ground.Schema.Execute("delete from lease");

        Assert.Equal(CommitOutcome.Fenced, _ground.First.OpenJournal(SomeSeeds.A).Append(Records.Make(1, epoch, null)));
        Assert.Equal(new Epoch(3), new PatientLease(_ground.Second.Lease).Claim(SomeSeeds.Claim(SomeSeeds.B)).Epoch);
    }

    [Theory]
    [InlineData("update lease set epoch = 1")]
    [InlineData("update lease set epoch = 1; delete from terms")]
    public void Epoch_set_back_by_hand_does_not_come_round_again(string meddling)
    {
        _ground.Lead(SomeSeeds.B);
        _ground.Lead(SomeSeeds.B);
        Epoch epoch = _ground.Lead(SomeSeeds.A);
        IRoundJournal journal = _ground.First.OpenJournal(SomeSeeds.A);
        RoundRecord first = Records.Make(1, epoch, null);
        Assert.Equal(CommitOutcome.Committed, journal.Append(first));
        _ground.Schema.Execute(meddling);

        Assert.Equal(CommitOutcome.Fenced, journal.Append(Records.Make(2, epoch, first)));
        Assert.Equal(new Epoch(4), new PatientLease(_ground.First.Lease).Claim(SomeSeeds.Claim(SomeSeeds.A)).Epoch);
    }

    [Theory]
    [InlineData("delete from rounds where round = 2", "run run ends with round 1 with the hash")]
    [InlineData("delete from rounds", "run run has no committed round, but this seed node has seen round 2")]
    public void Database_that_has_lost_committed_rounds_is_refused_by_whoever_saw_them(string loss, string words)
    {
        Epoch epoch = _ground.Lead(SomeSeeds.A);
        IRoundJournal journal = _ground.First.OpenJournal(SomeSeeds.A);
        RoundRecord first = Records.Make(1, epoch, null), second = Records.Make(2, epoch, first);
        journal.Append(first);
        journal.Append(second);
        _ground.Schema.Execute(loss);

        MalformedInputException error = Assert.Throws<MalformedInputException>(() => journal.Last(Records.Run));

        Assert.Contains(words, error.Message);
        Assert.Contains("the database has lost committed data.", error.Message);
    }

    [Fact]
    public void Failure_that_may_reach_sites_does_not_name_the_database()
    {
        IRoundJournal journal = _ground.Open(new StoreOptions { HidesAddress = true }).OpenJournal(SomeSeeds.A);
        journal.Append(Records.Make(1, _ground.Lead(SomeSeeds.A), null));

        _ground.Schema.Execute("delete from rounds");
        string lost = Assert.Throws<MalformedInputException>(() => journal.Last(Records.Run)).Message;
        _ground.Schema.Execute("drop table rounds");
        string dropped = Assert.Throws<MalformedInputException>(() => journal.Last(Records.Run)).Message;

        Assert.All([lost, dropped], message => Assert.StartsWith("the store: ", message));
        Assert.Contains("start the run under a new name", lost);
    }

    [Fact]
    public void Record_changed_by_hand_is_refused_when_it_is_read()
    {
        Epoch epoch = _ground.Lead(SomeSeeds.A);
        _ground.First.OpenJournal(SomeSeeds.A).Append(Records.Make(1, epoch, null));
        _ground.Schema.Execute("update rounds set record = set_byte(record, 20, 65)");

        MalformedInputException error = Assert.Throws<MalformedInputException>(() => _ground.Second.OpenJournal(SomeSeeds.B).Last(Records.Run));

        Assert.StartsWith(string.Create(CultureInfo.InvariantCulture, $"{Own()}: run run: round 1: the record's hash is "), error.Message);
    }

    [Fact]
    public void Round_is_committed_after_the_fence_was_taken_away_and_put_back()
    {
        Epoch epoch = _ground.Lead(SomeSeeds.A);
        IRoundJournal journal = _ground.First.OpenJournal(SomeSeeds.A);
        _ground.Schema.Execute("alter table rounds rename to elsewhere");
        Assert.Throws<MalformedInputException>(() => journal.Append(Records.Make(1, epoch, null)));
        _ground.Schema.Execute("alter table elsewhere rename to rounds");

        Assert.Equal(CommitOutcome.Committed, journal.Append(Records.Make(1, epoch, null)));
    }

    [Fact]
    public void Database_without_encryption_is_not_used_where_it_is_wanted()
    {
        StoreException error = Assert.Throws<StoreException>(() => StoreFactory.Open(Own(server => server with { TlsMode = "verify-full" })));

        Assert.Contains("The database does not accept encrypted connections. Set ssl = on in its postgresql.conf", error.Message);
    }

    [Fact]
    public void Certificate_that_is_not_accepted_is_told_with_what_helps()
    {
        var refused = new NpgsqlException("Exception while performing SSL handshake", new System.Security.Authentication.AuthenticationException("The remote certificate was rejected."));

        Assert.Contains(
            "The database's certificate was rejected (The remote certificate was rejected). Set PGSSLROOTCERT to the root certificate file",
            PostgresErrors.Of(refused, "postgres://db", "opening the store").Message);
    }

    [Fact]
    public void Pooler_that_refuses_what_the_connection_sets_is_named()
    {
        var refused = new PostgresException("unsupported startup parameter: search_path", "FATAL", "FATAL", PostgresErrorCodes.ProtocolViolation);

        Exception error = PostgresErrors.Of(refused, "postgres://db", "opening the store");

        Assert.IsType<MalformedInputException>(error);
        Assert.Contains("search_path (08P01). A connection pooler such as PgBouncer is in front of the database", error.Message);
    }

    [Fact]
    public void Statement_that_took_too_long_blames_no_other_transaction()
    {
        var ended = new PostgresException("canceling statement due to statement timeout", "ERROR", "ERROR", PostgresErrorCodes.QueryCanceled);

        Assert.EndsWith("(57014). The statement timed out. Check the database's load and the network; the operation will be retried.", PostgresErrors.Of(ended, "postgres://db", "storing blob 01234567").Message);
    }

    [Fact]
    public void Driver_does_not_ask_for_Kerberos_which_no_time_out_ends()
    {
        using var database = new PostgresDatabase(Own(), new StoreOptions(), kept: 0);

        Assert.Equal(GssEncryptionMode.Disable, new NpgsqlConnectionStringBuilder(database.WriteLease("asking", connection => connection.Statement("select 1").Connection!.ConnectionString)).GssEncryptionMode);
    }

    private StoreAddress.Postgres Own() => (StoreAddress.Postgres)_ground.Address;

    private StoreAddress.Postgres Own(Func<StoreAddress.Server, StoreAddress.Server> change) =>
        Own() with { Servers = [change(Own().Servers[0])] };
}
