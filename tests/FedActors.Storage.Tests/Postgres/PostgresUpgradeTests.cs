using Contracts.Postgres;
using FedActors.Core;
using FedActors.Storage.Opening;
using Npgsql;

namespace FedActors.Storage.Tests.Postgres;

/// <summary>Opens stores as a role that owns neither the database, the schema nor the existing tables.</summary>
public sealed class PostgresUpgradeTests : IDisposable
{
    private const string Records = "run_records, run_blobs, site_facts, documents", Rows = "select, insert, update, delete";

    private readonly PostgresSchemaGround _ground = new();

    public PostgresUpgradeTests() => _ground.Execute($"create role {Role} login password 'pw'");

    private string Schema => _ground.Schema;

    private string Role => $"guest_{Schema}";

    private StoreAddress.Postgres Owner => (StoreAddress.Postgres)StoreAddress.Parse(_ground.Address);

    public void Dispose()
    {
        _ground.Execute($"grant {Role} to current_user; drop owned by {Role} cascade; drop role {Role}");
        _ground.Dispose();
    }

    [Theory]
    [InlineData("documents")]
    [InlineData(Records)]
    [InlineData($"privacy_draws, receipts, certificates, centre_reports, {Records}")]
    public void The_documented_grants_upgrade_a_store_to_the_tables_and_indexes_of_a_new_one(string lacking)
    {
        StoreFactory.Open(Owner).Dispose();
        string expected = Relations();
        _ground.Execute($"drop table {lacking}; grant usage, create on schema {Schema} to {Role}; "
            + $"grant {Rows} on all tables in schema {Schema} to {Role}");

        Open();

        Assert.Equal(expected, Relations());
    }

    [Theory]
    [InlineData("drop table documents", "grant create on schema S to R;")]
    [InlineData("revoke usage on schema S from R", "grant usage on schema S to R;")]
    [InlineData("revoke select on store from R", "grant select on S.store to R;")]
    [InlineData("revoke delete on documents, run_blobs from R", "grant delete on S.run_blobs, S.documents to R;")]
    [InlineData("revoke insert on all tables in schema S from R; drop table documents",
        "grant create on schema S to R; grant insert on all tables in schema S to R;")]
    [InlineData("drop schema S cascade", "grant create on database fedactors to R;")]
    [InlineData("drop schema S cascade; create schema S", "grant usage, create on schema S to R;")]
    public void A_refusal_names_only_what_is_missing_and_following_it_works(string change, string fix)
    {
        string Named(string sql) =>
            sql.Replace("S", Schema, StringComparison.Ordinal).Replace("R", Role, StringComparison.Ordinal);
        StoreFactory.Open(Owner).Dispose();
        _ground.Execute(Named($"grant usage on schema S to R; grant {Rows} on all tables in schema S to R; {change}"));
        string before = Relations();

        Assert.EndsWith($"to run: {Named(fix)}", Assert.Throws<MalformedInputException>(() => Open()).Message);
        Assert.Equal(before, Relations());

        _ground.Execute(Named(fix));
        Open();
    }

    [Fact]
    public void A_reader_needs_only_select_and_does_not_upgrade()
    {
        StoreFactory.Open(Owner).Dispose();
        _ground.Execute($"drop table {Records}; grant usage on schema {Schema} to {Role}; "
            + $"grant select on all tables in schema {Schema} to {Role}");

        Open(isReadOnly: true);

        Assert.DoesNotContain("documents", Relations());
    }

    private void Open(bool isReadOnly = false)
    {
        using FederationStore store =
            StoreFactory.Open(Owner with { User = Role, Password = "pw" }, new StoreOptions { ReadOnly = isReadOnly });
        Assert.Equal((!isReadOnly, !isReadOnly), (store.HasRecords, store.HasDocuments));
        Assert.Empty(store.ListBlobs());
    }

    private string Relations()
    {
        using NpgsqlConnection connection = _ground.Connect();
        using var command = new NpgsqlCommand("select string_agg(relname, ' ' order by relname) from pg_class "
            + $"where relnamespace = (select oid from pg_namespace where nspname = '{Schema}')", connection);
        return $"{command.ExecuteScalar()}";
    }
}
