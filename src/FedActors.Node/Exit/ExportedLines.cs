namespace FedActors.Node.Exit;

/// <summary>
/// Filters a node's log for telemetry collectors. Most lines can quote the site's data, so only their event name and
/// identifying fields are exported.
/// </summary>
internal static class ExportedLines
{
    private static readonly HashSet<string> WithoutData =
    [
        "connected", "disconnected", "not-connected", "redirected", "letter-missed", "run-ended", "cluster", "kit", "probes",
        "first-model", "resumed", "trained", "stopped",
    ];

    private static readonly HashSet<string> Positions =
        ["node", "client", "run", "round", "attempt", "answer", "decision", "seconds", "parameters"];

    private const string ExportTrouble = "export-trouble";

    /// <summary>
    /// Returns a log for telemetry exporters. It receives the node's filtered lines, and forwards the exporters' own failures
    /// to the node's log.
    /// </summary>
    public static HostLog Of(HostLog log)
    {
        var exported = new HostLog(entry =>
        {
            if (entry.Name == ExportTrouble)
            {
                log.Event(entry);
            }
        });
        log.Copy += entry =>
        {
            if (entry.Name != ExportTrouble)
            {
                exported.Event(WithoutData.Contains(entry.Name) ? entry : Reduce(entry));
            }
        };
        return exported;
    }

    private static LogEntry Reduce(LogEntry entry)
    {
        KeyValuePair<string, object?>[] kept =
            [.. entry.Fields.Where(field => Positions.Contains(field.Key) && field.Value is not null)];
        string position = string.Concat(kept.Select(field => $", {field.Key} {field.Value}"));
        return entry with
        {
            Text = LogEvents.OneLine($"{entry.Name}{position}; the node's own log has the details"), Fields = kept,
        };
    }
}
