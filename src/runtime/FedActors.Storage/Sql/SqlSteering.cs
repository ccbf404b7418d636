namespace FedActors.Storage.Sql;

/// <summary>
/// Stores operators' changes to runs, and what the runs have measured of their sites, in the key-value table, which also exists
/// in stores from earlier releases.
/// </summary>
internal sealed class SqlSteering(ISqlDatabase database)
{
    private const string Members = "members-min", Uploads = "uploads-min", Pacing = "pacing", OfFile = "file-pacing",
    Fleet = "fleet";

    public static PacingChange? PacingOf(string? json) =>
        json is null ? null : JsonSerializer.Deserialize(json, SteeringJson.Default.PacingChange);

    /// <summary>Applies a change. A value that the change omits keeps its stored value.</summary>
    public void Change(string runId, Steering change) => database.Together($"steering run {runId}", session =>
        Write(session, Members, runId, change.MembersMin) + Write(session, Uploads, runId, change.UploadsMin)
        + Write(session, Pacing, runId, Json(change.Pacing?.After(PacingOf(Read(session, Pacing, runId))))));

    /// <summary>Applies the pacing in a seed node's file once, so that a restart does not undo a later command.</summary>
    public void ChangeByFile(string runId, PacingChange file, PacingChange begun) =>
        database.Together($"steering run {runId}", session =>
        file == (PacingOf(Read(session, OfFile, runId)) ?? begun) ? 0
            : Write(session, OfFile, runId, Json(file)) + Write(session, Pacing, runId, Json(file with { By = "the run file" })));

    public Steering Of(string runId) => database.Do($"reading the quorum of run {runId}", session => new Steering(
        Number(Read(session, Members, runId)), Number(Read(session, Uploads, runId)), PacingOf(Read(session, Pacing, runId))));

    public void Save(string runId, FleetEstimate fleet) => database.Together($"storing the participation in run {runId}",
        session => Write(session, Fleet, runId, JsonSerializer.Serialize(fleet, SteeringJson.Default.FleetEstimate)));

    public FleetEstimate? FleetOf(string runId) =>
        database.Do($"reading the participation in run {runId}", session => Read(session, Fleet, runId)) is { } json
            ? JsonSerializer.Deserialize(json, SteeringJson.Default.FleetEstimate) : null;

    private static string? Json(PacingChange? pacing) =>
        pacing is null ? null : JsonSerializer.Serialize(pacing, SteeringJson.Default.PacingChange);

    private static int? Number(string? text) => text is null ? null : int.Parse(text, CultureInfo.InvariantCulture);

    private static string? Read(SqlSession session, string kind, string runId) =>
        (string?)session.Scalar("select value from store where key = $1", $"{kind} {runId}");

    private static int Write(SqlSession session, string kind, string runId, object? value) => value is null ? 0 : session.Execute(
        "insert into store (key, value) values ($1, $2) on conflict (key) do update set value = excluded.value",
        $"{kind} {runId}", $"{value}");
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault)]
[JsonSerializable(typeof(PacingChange))]
[JsonSerializable(typeof(FleetEstimate))]
internal sealed partial class SteeringJson : JsonSerializerContext;
