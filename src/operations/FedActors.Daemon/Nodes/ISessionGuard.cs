namespace FedActors.Daemon.Nodes;

/// <summary>The site's guard around one session. Disposing of it closes the link, and stores what the site still owes.</summary>
internal interface ISessionGuard : IAsyncDisposable
{
    /// <summary>The accepted run; null until a standing session has joined one.</summary>
    string? Run { get; }

    /// <summary>Completes when the site no longer lets this session take part.</summary>
    Task Closed { get; }

    /// <summary>The metrics that may leave the site, also in telemetry.</summary>
    MetricsPolicy Metrics { get; }

    /// <summary>Charges a trainer's work to the site's budgets, and withholds the reasons of its failures.</summary>
    ITrainer Protect(ITrainer trainer);

    /// <summary>Returns the site's work in a round: the trainer, with the site's limits and memory.</summary>
    LocalCentre CreateCentre(ITrainer trainer);

    /// <summary>Creates the link to the leader and the client's machine.</summary>
    /// <param name="answerer">Null unless the session answers queries.</param>
    GuardedClient Open(NodeLinkOptions options, IQueryAnswerer? answerer, Action<LinkEvent> observe);

    void Connect(IInbox<ClientInput> client);

    void TakeFollowUp(FollowUpQuery query);

    /// <summary>Called on the client actor's thread. It must not block.</summary>
    void Observe(ClientEffect effect);

    /// <summary>Evaluates the model of a run that has ended. It never faults.</summary>
    Task EvaluateAsync();

    /// <summary>Tells a leader that has not asked for scores that the evaluation is over.</summary>
    Task ReportEvaluatedAsync();

    /// <summary>Declines the run, unless the site has left it for another reason already.</summary>
    void Decline(NodeFailure failure);

    /// <summary>Declines the run because the client actor keeps crashing.</summary>
    void Decline(Exception fault);

    /// <summary>Declines the run because its model is not the site's.</summary>
    void DeclineModel(string refusal);

    /// <summary>Returns the same reason for the site's own log.</summary>
    string ExplainModel(string refusal);
}

/// <param name="Port">The only way from the client to the leader.</param>
/// <param name="Finished">Keeps an update for the node's next process; null if the session keeps none.</param>
/// <param name="KeepReceipt">Null if the site keeps no receipts.</param>
internal sealed record GuardedClient(
    ClientMachine Machine, IClientPort Port, IFinishedUpdates? Finished, Func<CountersignedReceipt, Action>? KeepReceipt);
