using System.Data.Common;

namespace FedActors.Storage.Sql;

/// <summary>
/// The journal of committed rounds. Records are appended on behalf of one lease holder. A commit is a single statement that
/// locks the lease row, so during a failover it waits for the failover to finish and is then rejected (fenced).
/// </summary>
internal sealed class SqlJournal(ISqlDatabase database, StoreMemory memory, SeedIncarnation holder) : IRoundJournal
{
    private const string Columns = "select run_id, round, epoch, holder, hash, previous, record, committed_at from rounds";

    // A loose index scan that skips from run to run instead of reading every round.
    private const string EachRun = """
        with recursive each (run_id) as (
            select min(run_id) from rounds
            union all
            select (select min(run_id) from rounds where run_id > each.run_id) from each where each.run_id is not null)
        select run_id from each where run_id is not null
        """;

    private readonly string _append = $"""
        with held as (select 1 from lease where epoch = $3 and holder = $4{database.Dialect.ForShare})
        insert into rounds (run_id, round, epoch, holder, hash, previous, record, committed_at)
        select $1, $2, $3, $4, $5, $6, $7, clock_timestamp() from held
        where (($2 = 1 and $6 = $8) or exists (select 1 from rounds where run_id = $1 and round = $2 - 1 and hash = $6))
            and ($9 = 0 or exists (select 1 from privacy_draws where population = $10 and version = $9 and run_id = $1 and round = $2 and attempt = $11))
        on conflict (run_id, round) do nothing
        """;

    public CommitOutcome Append(RoundRecord record)
    {
        byte[] json = record.ToJson();
        Sha256Digest hash = record.Hash;
        CommitOutcome outcome = database.Commit($"appending round {record.Round} of run {record.RunId}", session =>
        {
            int added = session.Execute(
                _append, record.RunId, record.Round.Value, record.Epoch.Value, holder.ToString(), hash, record.Previous, json, default(Sha256Digest),
                record.Privacy?.LedgerVersion ?? 0, record.Privacy?.Population ?? "", record.Attempt);

            // If no row was added, either this record was already committed and the response was lost, or the writer has lost
            // the lease.
            return added > 0 || session.Scalar("select 1 from rounds where run_id = $1 and round = $2 and hash = $3", record.RunId, record.Round.Value, hash) is not null
                ? CommitOutcome.Committed
                : CommitOutcome.Fenced;
        });
        if (outcome == CommitOutcome.Committed)
        {
            memory.Committed(record.RunId, record.Round.Value, hash);
        }

        return outcome;
    }

    public bool IsLedIn(string runId, Epoch epoch) => database.Do(
        $"checking the leader of run {runId}", session => session.Scalar("select 1 from lease where epoch = $1 and holder = $2", epoch.Value, holder.ToString()) is not null);

    public RoundRecord? Last(string runId) => memory.Check(runId, () => LastEntry(database, runId))?.Open(database.Name);

    public IReadOnlyList<RoundRecord> Read(string runId, int from = 1, int countMax = int.MaxValue) =>
        [.. Entries(database, runId, from, countMax).Select(entry => entry.Open(database.Name))];

    public static JournalEntry? LastEntry(ISqlDatabase database, string runId) => database
        .Do($"reading the last round of run {runId}", session => session.Rows(Entry, $"{Columns} where run_id = $1 order by round desc limit 1", runId))
        .FirstOrDefault();

    public static IReadOnlyList<JournalEntry> Entries(ISqlDatabase database, string runId, int from, int countMax)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(from, 1);
        ArgumentOutOfRangeException.ThrowIfNegative(countMax);
        return database.Do($"reading rounds of run {runId}", session => session.Rows(
            Entry, $"{Columns} where run_id = $1 and round >= $2 order by round limit $3", runId, from, countMax));
    }

    public static IReadOnlyList<string> Runs(ISqlDatabase database) =>
        database.Do("listing the runs in the journal", session => session.Rows(row => row.GetString(0), EachRun));

    private static JournalEntry Entry(DbDataReader row) => new(
        row.GetString(0),
        new RoundNumber(row.GetInt32(1)),
        new Epoch(row.GetInt64(2)),
        row.GetString(3),
        new Sha256Digest(row.GetFieldValue<byte[]>(4)),
        new Sha256Digest(row.GetFieldValue<byte[]>(5)),
        row.GetFieldValue<byte[]>(6),
        StoreClock.Read(row, 7));
}
