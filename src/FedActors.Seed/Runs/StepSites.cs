namespace FedActors.Seed.Runs;

/// <summary>The sites as one run sees them. A change takes effect only while this seed node leads. Thread-safe.</summary>
internal sealed class StepSites(LeaderTerm term, Lane lane, RunProgress progress, StallReporter stalls)
{
    private volatile int _expected;

    public IAnnouncer Announcer => lane.Announcer;

    /// <summary>What the federation knows about its sites across runs.</summary>
    public SiteDirectory Directory => term.Seed.Sites;

    public SiteDecisions Decisions => progress.Decisions!;

    /// <summary>The nodes that have a session in this run.</summary>
    public IEnumerable<ClientId> InSession => lane.Connected;

    /// <summary>The number of sites that the run should begin with, because they are connected and have not objected.</summary>
    public int Expected { get => progress.IsQuorumGiven ? 0 : _expected; set => _expected = value; }

    public string NameOf(ClientId client) => lane.NameOf(client);

    /// <inheritdoc cref="Lane.WithNames"/>
    public string WithNames(string sentence) => lane.WithNames(sentence);

    /// <summary>Returns a wait that ends early when a site reports something, or an operator steers the run.</summary>
    public ChangeWatch Watch() => new(Announcer.Heard);

    public void Announce(Stage stage) => term.WhileLeading(() => Announcer.Announce(stage));

    /// <summary>Sets whether nodes are asked to attend the run's address.</summary>
    public void SetNeeded(bool areNeeded) => term.WhileLeading(() => term.Seed.Router.SetNeedsSites(lane.Sessions, areNeeded));

    /// <summary>Closes the run's sessions and refuses new sessions until an aggregator starts.</summary>
    /// <param name="next">The refusal for new sessions, if it differs from the refusal for existing sessions.</param>
    public void CloseSessions(Refusal refusal, Refusal? next = null) =>
        term.WhileLeading(() => lane.Sessions.StepDown(refusal, next ?? refusal));

    /// <summary>Updates the run's status to show what the run is waiting for.</summary>
    /// <param name="need">What the step needs from the sites; null if it does not wait for them.</param>
    public void Wait(RunNotice notice, SiteNeed? need = null)
    {
        term.WhileLeading(() => progress.Wait(notice));
        if (need is not null)
        {
            stalls.Stall(need);
        }
    }
}
