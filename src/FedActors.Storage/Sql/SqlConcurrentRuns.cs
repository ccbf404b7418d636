using System.Text.Json;
using System.Text.Json.Serialization;

namespace FedActors.Storage.Sql;

/// <summary>
/// Records which runs are concurrent. The entries are kept in the key-value table, which also exists in stores from earlier
/// releases. A seed node of an earlier release ignores these entries and executes the runs sequentially from the same journal.
/// </summary>
internal sealed class SqlConcurrentRuns(ISqlDatabase database)
{
    // One row lists the active runs. Every change locks it, so that two simultaneous starts cannot exceed the limit.
    private const string ActiveKey = "concurrent-runs";

    // Each run has a permanent row, which is empty until the run ends and then records how the run ended.
    private const string RunPrefix = "concurrent ";

    /// <summary>
    /// Registers a new run as concurrent, unless its name is taken or <paramref name="activeMax"/> runs are already active.
    /// </summary>
    public StartOutcome Start(RegisteredRun run, int activeMax) => database.Together($"starting run {run.RunId}", session =>
    {
        string[] active = LockActive(session);
        return SqlRuns.Find(session, run.RunId) is not null ? StartOutcome.NameTaken
            : active.Length >= activeMax ? StartOutcome.TooMany
            : SqlRuns.Insert(session, run) ? Activate(session, run.RunId, active)
            : StartOutcome.NameTaken;
    });

    /// <summary>Reactivates an ended run, unless <paramref name="activeMax"/> runs are already active.</summary>
    public StartOutcome Restart(string runId, int activeMax) => database.Together($"restarting run {runId}", session =>
    {
        string[] active = LockActive(session);
        return active.Contains(runId) ? StartOutcome.Started
            : active.Length >= activeMax ? StartOutcome.TooMany
            : Activate(session, runId, active);
    });

    /// <summary>Records how a run ended, so that no leader resumes it.</summary>
    /// <returns>False if the holder no longer has the lease, in which case nothing is changed.</returns>
    public bool End(string runId, RunEnd end, SeedIncarnation holder, Epoch epoch) =>
        database.Together($"ending run {runId}", session =>
    {
        string[] active = LockActive(session);
        string lease = $"select 1 from lease where holder = $1 and epoch = $2{database.Dialect.ForShare}";
        if (session.Scalar(lease, holder.ToString(), epoch.Value) is null)
        {
            return false;
        }

        var stored = new StoredEnd(end.Reason, end.CommittedRounds, $"{end.Model}", end.Detail);
        Write(session, RunPrefix + runId, JsonSerializer.Serialize(stored, ConcurrentRunsJson.Default.StoredEnd));
        WriteActive(session, [.. active.Where(name => name != runId)]);
        return true;
    });

    /// <summary>Returns the names of the active concurrent runs, oldest first. Reads a single row.</summary>
    public IReadOnlyList<string> Active() => database.Do("listing the concurrent runs", session => ReadActive(session, ""));

    /// <summary>Returns the names of all runs that were started as concurrent, including those that have ended.</summary>
    public IReadOnlySet<string> All() => database.Do("listing the concurrent runs", session => session.Rows(
        row => row.GetString(0)[RunPrefix.Length..], $"select key from store where key like '{RunPrefix}%'")).ToHashSet();

    /// <summary>Returns how a concurrent run ended, or null if it is active or not a concurrent run.</summary>
    public RunEnd? EndOf(string runId) =>
        database.Do($"reading how run {runId} ended", session => Read(session, RunPrefix + runId, "")) is { Length: > 0 } json
        && JsonSerializer.Deserialize(json, ConcurrentRunsJson.Default.StoredEnd) is { } end
            ? new RunEnd(end.Reason, end.Rounds, Sha256Digest.ReadName(end.Model) ?? default, end.Detail)
            : null;

    private static StartOutcome Activate(SqlSession session, string runId, string[] active)
    {
        Write(session, RunPrefix + runId, "");
        WriteActive(session, [.. active, runId]);
        return StartOutcome.Started;
    }

    private string[] LockActive(SqlSession session)
    {
        session.Execute("insert into store (key, value) values ($1, '[]') on conflict (key) do nothing", ActiveKey);
        return ReadActive(session, database.Dialect.ForUpdate);
    }

    private static string[] ReadActive(SqlSession session, string locking) =>
        JsonSerializer.Deserialize(Read(session, ActiveKey, locking) ?? "[]", ConcurrentRunsJson.Default.StringArray)!;

    private static void WriteActive(SqlSession session, string[] active) =>
        Write(session, ActiveKey, JsonSerializer.Serialize(active, ConcurrentRunsJson.Default.StringArray));

    private static string? Read(SqlSession session, string key, string locking) =>
        (string?)session.Scalar($"select value from store where key = $1{locking}", key);

    private static void Write(SqlSession session, string key, string value) =>
        session.Execute("insert into store (key, value) values ($1, $2) on conflict (key) do update set value = excluded.value",
            key, value);
}

internal enum StartOutcome
{
    Started,
    NameTaken,
    TooMany,
}

internal sealed record StoredEnd(RunEndReason Reason, int Rounds, string Model, string Detail);

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, UseStringEnumConverter = true)]
[JsonSerializable(typeof(string[]))]
[JsonSerializable(typeof(StoredEnd))]
internal sealed partial class ConcurrentRunsJson : JsonSerializerContext;
