namespace FedActors.Core.Clients;

/// <summary>
/// Controls which tasks a site accepts, what it discloses and what it records. The defaults describe a site with no policy and
/// no persistent state.
/// </summary>
internal interface ISiteRules
{
    /// <summary>Returns the number of examples that the site reports to the aggregator.</summary>
    long Announce(long examples) => examples;

    /// <summary>Returns the reason for declining the task, which is sent to the aggregator, or null to accept it.</summary>
    string? Admit(ClientMessage.TrainTask task, List<ClientEffect> effects) => null;

    /// <summary>
    /// Returns the part of the update's metadata that may leave the site. If the run uses secure aggregation or differential
    /// privacy, all measurements are removed.
    /// </summary>
    UpdateNote Disclose(ClientMessage.TrainTask task, UpdateNote note) => task.MayBeTold == SiteMetrics.All ? note
        : new UpdateNote(note.Body, note.Examples, note.Steps, null, null, null, note.WithinClip)
        {
            Region = note.Region, Limit = note.Limit, HoldsSums = note.HoldsSums, IsAdaptive = note.IsAdaptive,
        };

    /// <summary>
    /// Called before every upload. Returns the reason why the update must not leave the site, or null to allow the upload.
    /// </summary>
    string? Release(ClientMessage.TrainTask task) => null;

    /// <summary>Called when a round has been committed.</summary>
    /// <param name="run">The run's name; null for the run of the last accepted task.</param>
    void Remember(string? run, ClientMessage.RoundCommitted committed, List<ClientEffect> effects) { }

    /// <summary>Called when the session or the run has ended. The next task may come from a different aggregator.</summary>
    void Reset() { }
}

internal sealed class NoSiteRules : ISiteRules
{
    public static ISiteRules Instance { get; } = new NoSiteRules();
}
