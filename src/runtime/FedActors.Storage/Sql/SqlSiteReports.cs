namespace FedActors.Storage.Sql;

/// <summary>
/// Stores the sites' evaluation reports. Writes do not wait for a flush to disk, because a lost report is replaced by the
/// site's report on a later model.
/// </summary>
internal sealed class SqlSiteReports(ISqlDatabase database) : ICentreReports
{
    private readonly string _keepScores = $"""
        insert into store (key, value) select $1, $2 where {database.Dialect.NotAwaited}
        on conflict (key) do update set value = excluded.value
        """;

    public void Keep(string runId, ClientId client, CentreReport report, int? bestRound = null) => database.Ahead(
        $"storing the report of {client} for run {runId}", session =>
    {
        int changed = session.Execute(
            """
            insert into centre_reports (run_id, client, round, accuracy, loss, personal_accuracy, personal_loss)
            values ($1, $2, $3, cast($4 as double precision), cast($5 as double precision), cast($6 as double precision), cast($7 as double precision))
            on conflict (run_id, client) do update set round = excluded.round, accuracy = excluded.accuracy, loss = excluded.loss,
                personal_accuracy = excluded.personal_accuracy, personal_loss = excluded.personal_loss
            where excluded.round = $8 or (excluded.round >= centre_reports.round and centre_reports.round <> $8)
            """,
            runId, client.Value, report.Round, report.Accuracy, report.Loss, report.PersonalAccuracy, report.PersonalLoss, bestRound ?? 0);
        return changed == 0 ? 0 : session.Execute(_keepScores, ScoresEntry.KeyOf(runId, client), ScoresEntry.Write(report));
    });

    internal static void Delete(SqlSession session, string runId)
    {
        session.Execute(
            "delete from store where key in (select $2 || cast(client as text) from centre_reports where run_id = $1)",
            runId, ScoresEntry.KeyOf(runId));
        session.Execute("delete from centre_reports where run_id = $1", runId);
    }

    public IReadOnlyList<(ClientId Client, CentreReport Report)> Of(string runId) => database.Do(
        $"reading the site reports of run {runId}", session => session.Rows(
        row =>
        {
            double? Value(int column) => row.IsDBNull(column) ? null : row.GetDouble(column);
            var report = new CentreReport(row.GetInt32(1), Value(2), Value(3), Value(4), Value(5));
            return (new ClientId(row.GetInt32(0)), row.IsDBNull(6) ? report : ScoresEntry.Read(row.GetString(6), report));
        },
        """
        select client, round, accuracy, loss, personal_accuracy, personal_loss, value from centre_reports
        left join store on key = $2 || cast(client as text) where run_id = $1 order by client
        """,
        runId, ScoresEntry.KeyOf(runId)));
}

/// <summary>
/// Encodes the scores of a site's report as an entry of the key-value table, so that stores from earlier releases need no new
/// table.
/// </summary>
internal static class ScoresEntry
{
    /// <summary>Returns the key prefix of a run's entries.</summary>
    public static string KeyOf(string runId) => $"scores {runId} ";

    public static string KeyOf(string runId, ClientId client) => string.Create(CultureInfo.InvariantCulture, $"{KeyOf(runId)}{client.Value}");

    /// <summary>
    /// Writes the scores' class count, output count and sums, followed by their level of detail, the row count and the named
    /// metrics. Earlier releases treat an entry with more than three space-separated fields as having no scores.
    /// </summary>
    public static string Write(CentreReport report) => (report.Scores is { } scores
        ? string.Create(CultureInfo.InvariantCulture,
            $"{scores.Classes} {scores.Outputs} {scores.Sums} {scores.FourthPowers};{scores.Detail};{report.Rows}")
        : string.Create(CultureInfo.InvariantCulture, $";;{report.Rows}"))
        + (report.Metrics is { } metrics ? $";{Convert.ToBase64String(JsonSerializer.SerializeToUtf8Bytes(metrics, EntryJson.Default.IReadOnlyListNamedMetric))}" : "");

    public static CentreReport Read(string value, CentreReport report)
    {
        string[] parts = value.Split(';');
        return report with
        {
            Scores = parts[0].Split(' ') is not [var classes, var outputs, var sums, .. var rest] ? null
                : new PackedScores(int.Parse(classes, CultureInfo.InvariantCulture), int.Parse(outputs, CultureInfo.InvariantCulture), sums)
                {
                    Detail = parts is [_, var detail, ..] ? Enum.Parse<ScoreDetail>(detail) : ScoreDetail.Exact,
                    FourthPowers = rest is [{ Length: > 0 } powers] ? double.Parse(powers, CultureInfo.InvariantCulture) : null,
                },
            Rows = parts is [_, _, { Length: > 0 } rows, ..] ? long.Parse(rows, CultureInfo.InvariantCulture) : null,
            Metrics = parts is [_, _, _, var metrics, ..] ? JsonSerializer.Deserialize(Convert.FromBase64String(metrics), EntryJson.Default.IReadOnlyListNamedMetric) : null,
        };
    }
}

[JsonSerializable(typeof(IReadOnlyList<NamedMetric>))]
internal sealed partial class EntryJson : JsonSerializerContext;
