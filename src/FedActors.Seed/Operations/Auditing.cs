namespace FedActors.Seed.Operations;

/// <summary>Adds people's requests to the audit log.</summary>
internal sealed class Auditing(RunCatalog runs, ILogger log)
{
    /// <summary>Returns a clause that names a run's code, or nothing.</summary>
    public static string CodeOf(FederationOptions run) =>
        Sha256Digest.ReadName(run.Model.Code?.Identity ?? "") is { } digest ? $" with code {digest}" : "";

    public void Start(FederationOptions run, string by)
    {
        string purpose = run.Description.Length > 0 ? $": {run.Description}" : "";
        string settings = ChangedSettings.AsRecord(run with { SignedRequest = null, Run = run.Run with { StartedBy = null } });
        Write(SeedAudit.Entry(SiteLogEvent.Request, "run", null, by, $"start{CodeOf(run)}{purpose}") with
        {
            Run = run.Name, Project = run.Project, DataSet = run.Data.Request.Set, Digest = $"{run.Configuration}",
            Values = JsonElement.Parse($"{{\"settings\":\"{JsonEncodedText.Encode(settings)}\"}}"),
        });
    }

    public void Command(string run, string by, string command) =>
        Write(SeedAudit.Entry(SiteLogEvent.Request, "command", runs.RecordOf(run), by, command) with { Run = run });

    /// <exception cref="IOException">The entry of a project's run was not written, so the answer must not be sent.</exception>
    public void Fetch(string run, string by, string kind, string? digest = null) =>
        Write(SeedAudit.Entry(SiteLogEvent.Release, kind, runs.RecordOf(run), by, $"fetch the {kind}") with
        {
            Run = run, Digest = digest,
        });

    public void Write(SiteLogEntry entry)
    {
        try
        {
            SeedAudit.Write(runs.Store, entry);
        }
        catch (IOException error) when (entry is not { Event: SiteLogEvent.Release, Project: not null })
        {
            // A command has already taken effect, and a model without a project can still be rescued from a full disk.
            log.Event(LogLevel.Error, "store-trouble", $"the audit log lacks a request by {entry.By} for "
                + $"{entry.Run ?? entry.Project} ({entry.Summary}): {error.Message}", ("reason", error.Message));
        }
    }
}
