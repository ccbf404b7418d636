namespace FedActors.Storage.Sql;

/// <summary>
/// Stores operators' changes to run quorums in the key-value table, which also exists in stores from earlier releases.
/// </summary>
internal sealed class SqlQuorums(ISqlDatabase database)
{
    private const string Members = "members-min", Uploads = "uploads-min";

    /// <summary>Applies a change. A value that the change omits keeps its stored value.</summary>
    public void Change(string runId, QuorumChange change) => database.Together($"changing the quorum of run {runId}", session =>
        Write(session, $"{Members} {runId}", change.MembersMin) + Write(session, $"{Uploads} {runId}", change.UploadsMin));

    public QuorumChange Of(string runId)
    {
        (string members, string uploads) = ($"{Members} {runId}", $"{Uploads} {runId}");
        Dictionary<string, int?> found = database.Do($"reading the quorum of run {runId}", session => session.Rows(
            row => (row.GetString(0), (int?)int.Parse(row.GetString(1), CultureInfo.InvariantCulture)),
            "select key, value from store where key in ($1, $2)", members, uploads)).ToDictionary();
        return new QuorumChange(found.GetValueOrDefault(members), found.GetValueOrDefault(uploads));
    }

    private static int Write(SqlSession session, string key, int? value) => value is not { } number ? 0 : session.Execute(
        "insert into store (key, value) values ($1, $2) on conflict (key) do update set value = excluded.value",
        key, number.ToString(CultureInfo.InvariantCulture));
}
