namespace FedActors.Core.Lifecycle;

/// <summary>A state of the <see cref="PartMachine"/>.</summary>
internal abstract record PartState
{
    private PartState()
    {
    }

    /// <summary>Whether the machine awaits the answer to a <see cref="PartEffect.Request"/>.</summary>
    public bool HasRequest =>
        this is Asking or Notifying or Objecting or AwaitingDecision or Declined or Working { Watch: StepWatch.Polling };

    /// <summary>Whether the machine awaits the answer to a <see cref="PartEffect.Work"/>.</summary>
    public bool HasWork =>
        this is Opening or Considering or Notifying { Verdict: null } or Working or Withdrawing or Forgetting or Serving;

    public sealed record Created : PartState;

    public sealed record Opening : PartState;

    /// <summary>The node waits for the leader's next announcement.</summary>
    public sealed record Asking : PartState;

    /// <summary>No seed node has responded, and the node will ask again.</summary>
    public sealed record Disconnected : PartState;

    /// <summary>The site reviews the run.</summary>
    public sealed record Considering(Announcement Step) : PartState;

    /// <summary>The leader is told that the review takes longer. Nothing else is sent meanwhile, lest it be overtaken.</summary>
    /// <param name="Verdict">The review's result, if it has come first.</param>
    public sealed record Notifying(Announcement Step, PartInput.Reviewed? Verdict = null) : PartState;

    /// <summary>The leader is told why the site does not take part.</summary>
    /// <param name="Cause">Null if the run awaits an approval or another review.</param>
    public sealed record Objecting(Announcement Step, DeclineCause? Cause) : PartState;

    /// <summary>The run waits for an approval or a place at this site.</summary>
    public sealed record AwaitingDecision(Announcement Step) : PartState;

    /// <summary>The site has refused the run, and waits for the leader's next announcement.</summary>
    public sealed record Declined : PartState;

    /// <summary>The site performs a step, such as describing its data, training or scoring.</summary>
    public sealed record Working(Announcement Step, StepWatch Watch = StepWatch.Off) : PartState
    {
        /// <summary>The latest version of the announcement. The leader can repeat it during the step.</summary>
        public int Known { get; init; } = Step.Version;
    }

    /// <summary>A step has failed, and the site turns that into an objection.</summary>
    public sealed record Withdrawing(Announcement Step) : PartState;

    /// <summary>The site releases a run that has ended.</summary>
    public sealed record Forgetting(Announcement End) : PartState;

    /// <summary>A standing session joins the runs, because the node's task needs no announcements.</summary>
    public sealed record Serving : PartState;

    public sealed record Ended(PartEnd End) : PartState;
}

/// <summary>Whether the node polls the leader during a step. A sub-run can end without a word to a site that it lacks.</summary>
internal enum StepWatch
{
    Off,
    Polling,

    /// <summary>No seed node has responded. The pause lasts for two checks of the acceptance, which use the only timer.</summary>
    Paused,

    /// <summary>The second half of the pause.</summary>
    Resuming,
}
