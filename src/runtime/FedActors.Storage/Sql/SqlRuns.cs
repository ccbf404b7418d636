namespace FedActors.Storage.Sql;

internal sealed class SqlRuns(ISqlDatabase database) : IRunRegistry
{
    internal const string Columns = "runs.run_id, configuration, settings, initial_model, wish, created_at";

    public RegisteredRun Open(RegisteredRun run) => database.Together($"opening run {run.RunId}", session =>
    {
        Insert(session, run);
        return Read(session, run.RunId);
    });

    public RegisteredRun Correct(RegisteredRun run, SeedIncarnation holder, Epoch epoch) => database.Together($"correcting run {run.RunId}", session =>
    {
        // Lock the lease row until the transaction ends. This blocks a failover and makes all earlier leaders' commits visible.
        bool leads = session.Scalar($"select 1 from lease where holder = $1 and epoch = $2{database.Dialect.ForShare}", holder.ToString(), epoch.Value) is not null;
        RegisteredRun known = Read(session, run.RunId);
        if (!leads || known.IsSetLike(run) || session.Scalar("select 1 from rounds where run_id = $1 limit 1", run.RunId) is not null)
        {
            return known;
        }

        if (known.HasBegun)
        {
            session.Execute("insert into store (key, value) values ($1, $2) on conflict (key) do nothing", EarlierKeys.Of(run.RunId, epoch), known.Settings);
        }

        session.Execute(
            "update runs set configuration = $2, settings = $3, initial_model = $4 where run_id = $1", run.RunId, run.Configuration, run.Settings, run.InitialModel);
        return Read(session, run.RunId);
    });

    public IReadOnlyList<EarlierSettings> Earlier(string runId) => EarlierKeys.Read(
        database.Do($"reading the earlier settings of run {runId}", session => session.Rows(row => (row.GetString(0), row.GetString(1)), EarlierKeys.Query)), runId);

    public bool SetWish(string runId, RunWish wish) => database.Together($"setting the desired state of run {runId}", session =>
    {
        session.Execute("update runs set wish = $2 where run_id = $1 and wish <> 'Stop'", runId, wish.ToString());
        return session.Scalar("select 1 from runs where run_id = $1", runId) is not null;
    });

    public IReadOnlyList<RegisteredRun> All() => database.Do("listing the runs", session => Select(session, "order by ordinal"));

    public RegisteredRun? Find(string runId) => database.Do($"reading run {runId}", session => Find(session, runId));

    internal static RegisteredRun? Find(SqlSession session, string runId) => Select(session, "where run_id = $1", runId).SingleOrDefault();

    internal static bool Insert(SqlSession session, RegisteredRun run) => session.Execute(
        """
        insert into runs (run_id, configuration, settings, initial_model, wish, created_at) values ($1, $2, $3, $4, $5, clock_timestamp())
        on conflict (run_id) do nothing
        """,
        run.RunId, run.Configuration, run.Settings, run.InitialModel, run.Wish.ToString()) > 0;

    private static RegisteredRun Read(SqlSession session, string runId) => Select(session, "where run_id = $1", runId).Single();

    /// <summary>Reads the <see cref="Columns"/>, which must come first in the row.</summary>
    internal static RegisteredRun Read(System.Data.Common.DbDataReader row) => new(
        row.GetString(0), new Sha256Digest(row.GetFieldValue<byte[]>(1)), row.GetString(2),
        new Sha256Digest(row.GetFieldValue<byte[]>(3)), Enum.Parse<RunWish>(row.GetString(4)), StoreClock.Read(row, 5));

    private static List<RegisteredRun> Select(SqlSession session, string clause, params ReadOnlySpan<object?> values) =>
        session.Rows(Read, $"select {Columns} from runs {clause}", values);
}

/// <summary>
/// The keys under which the <c>store</c> table keeps the settings that a run had before they were corrected:
/// <c>earlier-settings:EPOCH:RUN</c>, with a 19-digit epoch. A dedicated table is not used, because stores from earlier
/// releases would lack it.
/// </summary>
internal static class EarlierKeys
{
    private const string Prefix = "earlier-settings:";
    private const int Digits = 19;

    /// <summary>Selects all earlier settings, oldest first.</summary>
    public const string Query = $"select key, value from store where key like '{Prefix}%' order by key";

    public static string Of(string runId, Epoch epoch) => string.Create(CultureInfo.InvariantCulture, $"{Prefix}{epoch.Value:D19}:{runId}");

    /// <summary>Extracts one run's earlier settings from the rows of <see cref="Query"/>.</summary>
    public static IReadOnlyList<EarlierSettings> Read(IEnumerable<(string Key, string Value)> rows, string runId) =>
        [.. rows.Where(row => row.Key[(Prefix.Length + Digits + 1)..] == runId)
            .Select(row => new EarlierSettings(new Epoch(long.Parse(row.Key.AsSpan(Prefix.Length, Digits), CultureInfo.InvariantCulture)), row.Value))];
}
