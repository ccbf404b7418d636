namespace FedActors.Storage;

/// <summary>
/// The tables of a store. The two databases differ only in column types, the lease's expiry and the blob tables.
/// </summary>
internal static class StoreSchema
{
    public const int Version = 1;

    public static string Sqlite { get; } = string.Join('\n',
        Shared("integer", "blob", "integer", "real", "text", "integer", leaseTime: "", end: " strict").Select(table => table.Sql)
            .Append("create table if not exists small_blobs (digest blob primary key, bytes blob not null) strict;"));

    /// <summary>The tables in the order of their creation.</summary>
    public static IReadOnlyList<Table> Postgres { get; } =
    [
        .. Shared("bigint", "bytea", "timestamptz", "double precision", "uuid", "bigint generated always as identity",
            leaseTime: ", expires_at timestamptz not null", end: ""),
        new("blobs", """
            create table if not exists blobs (
                digest bytea primary key,
                length bigint not null,
                stored_at timestamptz not null);
            """),
        new("blob_chunks", """
            create table if not exists blob_chunks (
                digest bytea not null references blobs (digest) on delete cascade,
                number integer not null,
                bytes bytea not null,
                primary key (digest, number));
            alter table blob_chunks alter column bytes set storage external;
            """),
    ];

    private static Table[] Shared(
        string whole, string bytes, string moment, string real, string id, string ordinal, string leaseTime, string end) =>
    [
        new("store", $"create table if not exists store (key text primary key, value text not null){end};"),
        new("lease", $"""
            create table if not exists lease (
                id integer primary key check (id = 1),
                holder text not null,
                address text not null,
                epoch {whole} not null{leaseTime}){end};
            """),
        new("terms", $"""
            create table if not exists terms (
                epoch {whole} primary key,
                holder text not null,
                address text not null,
                taken_at {moment} not null){end};
            """),
        new("rounds", $"""
            create table if not exists rounds (
                run_id text not null,
                round integer not null,
                epoch {whole} not null,
                holder text not null,
                hash {bytes} not null,
                previous {bytes} not null,
                record {bytes} not null,
                committed_at {moment} not null,
                primary key (run_id, round)){end};
            create index if not exists rounds_by_epoch on rounds (epoch);
            """),
        new("sites", $"""
            create table if not exists sites (
                client integer primary key,
                name text not null unique,
                incarnation {whole} not null,
                first_seen {moment} not null,
                last_seen {moment} not null){end};
            """),
        new("lives", $"""
            create table if not exists lives (
                client integer not null references sites (client),
                boot {id} not null,
                incarnation {whole} not null,
                primary key (client, boot)){end};
            """),
        new("runs", $"""
            create table if not exists runs (
                ordinal {ordinal} primary key,
                run_id text not null unique,
                configuration {bytes} not null,
                settings text not null,
                initial_model {bytes} not null,
                wish text not null,
                created_at {moment} not null){end};
            """),
        new("run_records", $"""
            create table if not exists run_records (
                run_id text primary key, parent text, kind text not null, owner text, state text not null,
                active integer not null, kept_since {whole}, record text not null){end};
            create index if not exists run_records_by_parent on run_records (parent) where parent is not null;
            create index if not exists run_records_active on run_records (run_id) where active = 1;
            create index if not exists run_records_by_age on run_records (kept_since) where kept_since is not null;
            """),
        new("run_blobs", $"""
            create table if not exists run_blobs (
                digest {bytes} not null, run_id text not null, primary key (digest, run_id)){end};
            create index if not exists run_blobs_by_run on run_blobs (run_id);
            """),
        new("site_facts", $"create table if not exists site_facts (name text primary key, facts text not null){end};"),
        new("documents", $"""
            create table if not exists documents (
                kind text not null, name text not null, body text not null, primary key (kind, name)){end};
            """),
        new("privacy_draws", $"""
            create table if not exists privacy_draws (
                population text not null,
                version {whole} not null,
                run_id text not null,
                round integer not null,
                attempt integer not null,
                epoch {whole} not null,
                noise_multiplier {real} not null,
                sampling_rate {real} not null,
                holder text not null,
                drawn_at {moment} not null,
                primary key (population, version)){end};
            """),
        new("receipts", $"""
            create table if not exists receipts (
                run_id text not null,
                round integer not null,
                root {bytes} not null,
                receipts {bytes} not null,
                primary key (run_id, round, root)){end};
            """),
        new("certificates", $"""
            create table if not exists certificates (digest {bytes} primary key, certificate {bytes} not null){end};
            """),
        new("centre_reports", $"""
            create table if not exists centre_reports (
                run_id text not null,
                client integer not null,
                round integer not null,
                accuracy {real},
                loss {real},
                personal_accuracy {real},
                personal_loss {real},
                primary key (run_id, client)){end};
            """),
    ];

    /// <param name="Sql">
    /// The statements that create the table and its indexes. They must not touch a table of an earlier release: PostgreSQL lets
    /// only a table's owner do that, even with <c>if not exists</c>.
    /// </param>
    internal sealed record Table(string Name, string Sql);
}
