namespace FedActors.Core.Clients;

/// <summary>What a site allows, discloses and remembers. The defaults are those of a site without policy and memory.</summary>
internal interface ISiteRules
{
    /// <summary>How many examples the site announces.</summary>
    long Announce(long examples) => examples;

    /// <summary>Why the site declines the task, as the aggregator is told; null if it accepts.</summary>
    string? Admit(ClientMessage.TrainTask task, List<ClientEffect> effects) => null;

    /// <summary>
    /// The part of the note that may leave the site. A run that protects updates gets nothing that was measured.
    /// </summary>
    UpdateNote Disclose(ClientMessage.TrainTask task, UpdateNote note) => task.MayBeTold == SiteMetrics.All ? note
        : new UpdateNote(note.Body, note.Examples, note.Steps, null, null, null, note.WithinClip) { Region = note.Region };

    /// <summary>Called before every upload. Returns why the update may not leave, or null.</summary>
    string? Release(ClientMessage.TrainTask task) => null;

    /// <summary>A round is committed.</summary>
    /// <param name="run">Null for the run of the last accepted task.</param>
    void Remember(string? run, ClientMessage.RoundCommitted committed, List<ClientEffect> effects) { }

    /// <summary>The session or the run has ended; the next task may come from another aggregator.</summary>
    void Reset() { }
}

internal sealed class NoSiteRules : ISiteRules
{
    public static ISiteRules Instance { get; } = new NoSiteRules();
}
