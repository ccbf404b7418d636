namespace FedActors.Storage.Sql;

/// <summary>
/// The privacy ledgers. Appends are made on behalf of one lease holder and are fenced in the same way as commits.
/// </summary>
internal sealed class SqlLedger(ISqlDatabase database, SeedIncarnation holder) : IPrivacyLedgerStore
{
    private readonly string _append = $"""
        with held as (select 1 from lease where epoch = $6 and holder = $9{database.Dialect.ForShare})
        insert into privacy_draws (population, version, run_id, round, attempt, epoch, noise_multiplier, sampling_rate, holder, drawn_at)
        select $1, $2, $3, $4, $5, $6, $7, $8, $9, clock_timestamp() from held
        where $2 = 1 or exists (select 1 from privacy_draws where population = $1 and version = $2 - 1)
        on conflict (population, version) do nothing
        """;

    public CommitOutcome Append(PrivacyDraw draw) => database.Commit($"writing entry {draw.Version} of privacy ledger {draw.Population}", session =>
    {
        int added = session.Execute(
            _append, draw.Population, draw.Version, draw.RunId, draw.Round.Value, draw.Attempt, draw.Epoch.Value, draw.NoiseMultiplier, draw.SamplingRate, holder.ToString());
        return added > 0 || Entries(session, draw.Population).Contains(draw) ? CommitOutcome.Committed : CommitOutcome.Fenced;
    });

    public IReadOnlyList<PrivacyDraw> Read(string population) => database.Do($"reading privacy ledger {population}", session => Entries(session, population));

    private static List<PrivacyDraw> Entries(SqlSession session, string population) => session.Rows(
        row => new PrivacyDraw(
            row.GetString(0), row.GetInt64(1), row.GetString(2), new RoundNumber(row.GetInt32(3)), row.GetInt32(4), new Epoch(row.GetInt64(5)),
            row.GetDouble(6), row.GetDouble(7)),
        "select population, version, run_id, round, attempt, epoch, noise_multiplier, sampling_rate from privacy_draws where population = $1 order by version",
        population);
}
