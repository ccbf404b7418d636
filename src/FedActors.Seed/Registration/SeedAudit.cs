namespace FedActors.Seed.Registration;

/// <summary>Writes the seed nodes' audit log, whose entries have the format of a site's log. Rounds add nothing to it.</summary>
internal static class SeedAudit
{
    public static SiteLogEntry Entry(SiteLogEvent happened, string kind, RunRecord? run, string? by, string summary) =>
        new(TimeProvider.System.GetUtcNow(), happened, kind, summary) { Run = run?.Name, Project = run?.Project, By = by };

    public static void Write(FederationStore store, SiteLogEntry entry)
    {
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(entry, SiteJson.Default.SiteLogEntry);
        store.AuditLog.Append(last => Encoding.UTF8.GetString(
            HashChain.LineAfter(HashChain.DigestIn(Encoding.UTF8.GetBytes(last ?? "")) ?? default, json)).TrimEnd('\n'));
    }

    /// <summary>Writes a command that the seed node has given itself.</summary>
    public static void WriteCommand(FederationStore store, RunRecord run, string by, string command) =>
        Write(store, Entry(SiteLogEvent.Request, "command", run, by, command));

    /// <summary>Writes the start of the run in a seed node's own file, which has brought code.</summary>
    public static void WriteOwnStart(FederationStore store, string run, string seed, Sha256Digest code) =>
        Write(store, Entry(SiteLogEvent.Request, "run", null, seed, $"start with code {code}") with { Run = run });

    /// <summary>Writes the sites' decisions and the end that distinguish a run's record from its previous one.</summary>
    /// <param name="sites">The sites that this leader has seen accept, for a record that does not list them.</param>
    public static void WriteChanges(FederationStore store, RunRecord before, RunRecord run, IReadOnlyList<string>? sites)
    {
        void Decided(IEnumerable<string> deciders, string decision, string text)
        {
            foreach (string site in deciders)
            {
                Write(store, Entry(SiteLogEvent.Decision, "run", run, site, text) with { Decision = decision });
            }
        }

        Decided(run.Excluded.Except(before.Excluded), "excluded", "the site has declined the run or has not approved it yet");
        Decided((run.Accepted ?? []).Except(before.Accepted ?? []).Union(before.Excluded.Except(run.Excluded)), "accepted",
            "the site has accepted the run");
        if (before.End is null && run.End is { } end)
        {
            string accepted = (run.Accepted ?? sites) is [_, ..] names
                ? $"; accepted by {string.Join(", ", names.Order(StringComparer.Ordinal))}" : "";
            Write(store, Entry(SiteLogEvent.Decision, "end", run, null, $"the run has ended{accepted}") with
            {
                Decision = RunFilter.WordFor(end), Round = store.LastEntry(run.Name)?.Round.Value,
            });
        }
    }
}
