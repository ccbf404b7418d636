namespace FedActors.Storage.Sql;

/// <summary>
/// The life-cycle records of runs. A run is active until the leader archives it. A leader reads only active runs, so that its
/// work does not grow with the number of stored runs. Earlier releases ignore these tables.
/// </summary>
internal sealed class SqlRunRecords(ISqlDatabase database)
{
    private const string CurrentKey = "current-run";

    /// <summary>Registers a new run. Any seed node may do so. Returns false if the name is taken.</summary>
    public bool TryAdd(RegisteredRun run, RunRecord record) =>
        database.Together(
            $"adding run {run.RunId}", session => SqlRuns.Insert(session, run) && Write(session, record, isActive: true));

    /// <summary>Writes the record of an active run. Returns false, and writes nothing, if the epoch is over.</summary>
    public bool Save(RunRecord record, SeedIncarnation holder, Epoch epoch) => database.Together(
        $"recording the state of run {record.Name}",
        session => Leads(session, holder, epoch) && Write(session, record, isActive: true));

    /// <summary>Writes the final records of runs, each with the blobs to keep for it.</summary>
    /// <returns>False if the epoch is over, in which case nothing is written.</returns>
    public bool Archive(IReadOnlyList<(RunRecord Record, Sha256Digest[] Blobs)> runs, SeedIncarnation holder, Epoch epoch) =>
        database.Together("archiving runs", session =>
        {
            if (!Leads(session, holder, epoch))
            {
                return false;
            }

            foreach ((RunRecord record, Sha256Digest[] blobs) in runs)
            {
                Write(session, record, isActive: false);
                session.Execute("delete from run_blobs where run_id = $1", record.Name);
                Array.ForEach(
                    blobs, blob => session.Execute("insert into run_blobs (digest, run_id) values ($1, $2)", blob, record.Name));
                if (record.IsDeleted)
                {
                    SqlSiteReports.Delete(session, record.Name);
                    SqlTimelines.Delete(session, record.Name);
                }
                else if (record is { IsConcurrent: false, Address: not RunAddress.None, End.IsReplaced: false })
                {
                    session.Execute(
                        "insert into store (key, value) values ($1, $2) on conflict (key) do update set value = excluded.value",
                        CurrentKey, record.Name);
                }
            }

            return true;
        });

    public RunRecord? Find(string run) => Select("where run_id = $1", run).SingleOrDefault();

    /// <summary>Returns the queued run that was archived last.</summary>
    public RunRecord? LastArchived() =>
        Select("where run_id = (select value from store where key = $1)", CurrentKey).SingleOrDefault();

    /// <summary>Returns a run's sub-runs, newest first.</summary>
    public IReadOnlyList<RunRecord> ChildrenOf(string run) =>
        Select("left join runs using (run_id) where parent = $1 order by coalesce(ordinal, 0) desc", run);

    /// <summary>Returns some of the runs that ended before the given time and still have their models.</summary>
    public IReadOnlyList<RunRecord> EndedBefore(Instant moment, int countMax) =>
        Select("where kept_since < $1 order by kept_since limit $2", moment.Microseconds, countMax);

    /// <summary>Returns the active main runs with the operators' commands, in the order of submission.</summary>
    public IReadOnlyList<ActiveRun> Active() => database.Do("listing the active runs", session => session.Rows(
        row => new ActiveRun(
            row.GetString(0), row.GetInt64(1), Enum.Parse<RunWish>(row.GetString(2)),
            new Steering(row.IsDBNull(3) ? null : row.GetInt32(3), row.IsDBNull(4) ? null : row.GetInt32(4),
                SqlSteering.PacingOf(row.IsDBNull(5) ? null : row.GetString(5)))),
        """
        select run_id, coalesce(ordinal, 0), coalesce(wish, 'Run'),
            (select cast(value as integer) from store where key = 'members-min ' || run_id),
            (select cast(value as integer) from store where key = 'uploads-min ' || run_id),
            (select value from store where key = 'pacing ' || run_id)
        from run_records left join runs using (run_id) where active = 1 and parent is null order by 2
        """));

    /// <summary>Returns the names of the active runs and sub-runs.</summary>
    public IReadOnlyList<string> ActiveNames() => Names("select run_id from run_records where active = 1");

    /// <summary>Returns the number of main runs.</summary>
    public int Count() => (int)database.Do("counting the runs", session => (long)session.Scalar(
        "select (select count(*) from run_records) - (select count(*) from run_records where parent is not null)")!);

    /// <summary>Returns the archived runs that keep a blob.</summary>
    public IReadOnlyList<string> Keeping(Sha256Digest blob) => Names("select run_id from run_blobs where digest = $1", blob);

    public bool IsKept(Sha256Digest blob) => Names("select run_id from run_blobs where digest = $1 limit 1", blob) is [_];

    public IReadOnlyList<Sha256Digest> BlobsOf(string run) => database.Do($"listing the blobs of run {run}", session =>
        session.Rows(
            row => new Sha256Digest(row.GetFieldValue<byte[]>(0)), "select digest from run_blobs where run_id = $1", run));

    public IReadOnlyList<RunEntry> List(RunFilter filter)
    {
        List<object?> values = [];
        string Where(object? value, string condition)
        {
            values.AddRange(value is null ? [] : [value]);
            return value is null ? "" : $" and {condition.Replace("?", $"${values.Count}", StringComparison.Ordinal)}";
        }

        // The project has no column. Quotes within the record's texts are escaped, so only its own field can match.
        string? project = filter.Project is { } name ? $"\"project\":\"{JsonEncodedText.Encode(name)}\"" : null;
        string conditions = (filter.HasSubRuns ? "1 = 1" : "parent is null")
            + (filter.State == "active"
                ? " and runs.run_id in (select run_id from run_records where active = 1) and state in ('queued', 'waiting', 'running', 'paused')"
                : Where(filter.State, "state = ?"))
            + Where(filter.Kind, "kind = ?") + Where(filter.Owner, "owner = ?")
            + Where(project, "replace(record, ?, '') <> record")
            + Where(filter.Prefix, "substr(runs.run_id, 1, length(?)) = ?")
            + Where(filter.Before, "ordinal < (select ordinal from runs as later where later.run_id = ?)");
        List<RunEntry> rows = database.Do("listing the runs", session => session.Rows(
            row => new RunEntry(SqlRuns.Read(row), row.IsDBNull(6) ? null : Read(row.GetString(6)), row.GetInt32(7)),
            $"""
            select {SqlRuns.Columns}, record, coalesce((select max(round) from rounds where rounds.run_id = runs.run_id), 0)
            from runs left join run_records on run_records.run_id = runs.run_id
            where {conditions} order by ordinal desc limit ${values.Count + 1}
            """,
            [.. values, filter.Limit ?? int.MaxValue]));
        rows.Reverse();
        return rows;
    }

    /// <summary>Enumerates the matching runs, newest first, reading them page by page.</summary>
    public IEnumerable<RunEntry> Newest(RunFilter filter)
    {
        for (filter = filter with { Limit = 16 }; List(filter) is [var first, ..] page; filter = filter with { Before = first.Run.RunId })
        {
            foreach (RunEntry entry in page.Reverse())
            {
                yield return entry;
            }
        }
    }

    private bool Leads(SqlSession session, SeedIncarnation holder, Epoch epoch) =>
        session.Scalar($"select 1 from lease where holder = $1 and epoch = $2{database.Dialect.ForShare}", $"{holder}",
            epoch.Value) is not null;

    private List<RunRecord> Select(string clause, params object?[] values) => database.Do(
        "reading the state of runs",
        session => session.Rows(row => Read(row.GetString(0)), $"select record from run_records {clause}", values));

    private List<string> Names(string sql, params object?[] values) =>
        database.Do("listing runs", session => session.Rows(row => row.GetString(0), sql, values));

    private static RunRecord Read(string json) => JsonSerializer.Deserialize(json, RunRecordJson.Default.RunRecord)!;

    private static bool Write(SqlSession session, RunRecord record, bool isActive) => session.Execute(
        """
        insert into run_records (run_id, parent, kind, owner, state, active, kept_since, record)
        values ($1, cast($2 as text), $3, cast($4 as text), $5, $6, cast($7 as bigint), $8)
        on conflict (run_id) do update set kind = excluded.kind, state = excluded.state, active = excluded.active,
            kept_since = excluded.kept_since, record = excluded.record
        """,
        record.Name, record.Parent, RunFilter.WordFor(record.Kind), record.Owner, RunFilter.WordFor(record.State),
        isActive ? 1 : 0,
        isActive || record.IsDeleted || record.Parent is not null ? null : record.Since.Microseconds,
        JsonSerializer.Serialize(record, RunRecordJson.Default.RunRecord)) > 0;
}

/// <param name="Order">The run's position in the order of submission.</param>
internal sealed record ActiveRun(string Name, long Order, RunWish Wish, Steering Quorum);

/// <param name="Record">Null if an earlier release stored the run, and no leader of this release has seen it yet.</param>
internal sealed record RunEntry(RegisteredRun Run, RunRecord? Record, int Committed);

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, UseStringEnumConverter = true, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(RunRecord))]
internal sealed partial class RunRecordJson : JsonSerializerContext;
