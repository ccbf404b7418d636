namespace FedActors.Seed.Runs;

/// <summary>
/// The connection point for the nodes at one <see cref="RunAddress"/>: their sessions, tasks, update spool and
/// announcements. Runs use the default address in turn.
/// </summary>
internal sealed class Lane(SessionHub sessions, IAnnouncer announcer, ILogger log)
{
    public SessionHub Sessions => sessions;

    public IAnnouncer Announcer => announcer;

    public ILogger Log => log;

    /// <summary>The nodes that have a session.</summary>
    public IEnumerable<ClientId> Connected => Sessions.Sessions.Select(session => session.Client);

    /// <summary>Returns a retryable refusal for nodes that connect before the run has an aggregator.</summary>
    public static Refusal NotYet(string reason, int retryMilliseconds = 100) =>
        new(Reasons.NoLeader, $"{reason}; connect again.", Retryable: true, RetryAfterMilliseconds: retryMilliseconds);

    /// <summary>Makes connecting nodes wait for a run that is about to begin.</summary>
    public void ExpectRun()
    {
        Announcer.Expect();
        Sessions.StepDown(NotYet("the seed node is loading the run's state"));
    }

    /// <summary>Tells the nodes at this address that a run has ended.</summary>
    public void AnnounceEnd(string run, LifecycleState.Ended end)
    {
        string detail = end.IsResumable ? LifecycleText.DescribeFailureForSites(end.Reason) : LifecycleText.ExplainEnd(end);
        Announcer.Announce(new Stage.Ended(run, $"the run has ended: {detail}", end.Outcome));

        // Nodes without a table poll for the next run at this interval. Nodes with a table are notified immediately.
        Sessions.StepDown(new Refusal(Reasons.RunEnded, detail, Retryable: true, RetryAfterMilliseconds: 5000));
    }

    public void AnnounceIdle()
    {
        const string Detail = "no run has been started";
        Announcer.Announce(new Stage.Idle(Detail));
        Sessions.StepDown(NotYet(Detail, retryMilliseconds: 1000));
    }

    /// <summary>Sets the model that nodes train next. A small model is sent inline with their tasks.</summary>
    public void Choose(Sha256Digest digest, ModelVector model)
    {
        if ((long)model.Dimension * sizeof(float) > EnclosedBody.BytesMax)
        {
            Sessions.Enclose(digest, default);
            return;
        }

        Sessions.Enclose(digest, SafetensorsWriter.ToArray(model));
    }

    public string NameOf(ClientId client) => Sessions.NameOf(client) ?? $"{client}";

    /// <summary>Replaces the client numbers in a state machine's message with site names.</summary>
    public string WithNames(string sentence) => NumberedSites.WithNames(sentence, site => Sessions.NameOf(new ClientId(site)));
}
