namespace FedActors.Node.Exit;

/// <summary>What a telemetry collector gets of a node's log. Most lines may quote the site's data, so only their event and position leave.</summary>
internal static class ExportedLines
{
    private static readonly HashSet<string> WithoutData =
    [
        "connected", "disconnected", "not-connected", "redirected", "letter-missed", "run-ended", "cluster", "kit", "probes", "first-model", "resumed",
        "trained", "stopped",
    ];

    private static readonly HashSet<string> Positions = ["node", "client", "run", "round", "attempt", "answer", "decision", "seconds", "parameters"];

    private const string ExportTrouble = "export-trouble";

    /// <summary>A log for exporters that gets the filtered lines of the node's own, and passes the exporters' own trouble back to it.</summary>
    public static HostLog Of(HostLog log)
    {
        var exported = new HostLog((level, happened, text, fields) =>
        {
            if (happened == ExportTrouble)
            {
                log.Say(level, happened, text, [.. fields.Select(field => (field.Key, field.Value))]);
            }
        });
        log.Copy += Filter((level, happened, text, fields) => exported.Say(level, happened, text, [.. fields.Select(field => (field.Key, field.Value))]));
        return exported;
    }

    private static LineTaker Filter(LineTaker export) => (level, happened, text, fields) =>
    {
        if (happened == ExportTrouble)
        {
            return;
        }

        if (WithoutData.Contains(happened))
        {
            export(level, happened, text, fields);
            return;
        }

        KeyValuePair<string, object?>[] kept = [.. fields.Where(field => Positions.Contains(field.Key) && field.Value is not null)];
        export(level, happened, $"{happened}{string.Concat(kept.Select(field => $", {field.Key} {field.Value}"))}; the node's own log has the details", kept);
    };
}
