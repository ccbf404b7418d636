namespace FedActors.Core.Lifecycle;

/// <summary>An input of the <see cref="PartMachine"/>.</summary>
internal abstract record PartInput
{
    private PartInput()
    {
    }

    /// <summary>The answer to <see cref="PartEffect.Open"/>.</summary>
    /// <param name="First">The announcement that came with the list of runs, if any.</param>
    /// <param name="HasTask">Whether the node has prepared a task that suits every run.</param>
    public sealed record Opened(Announcement? First = null, bool HasTask = false) : PartInput;

    public sealed record Start : PartInput;

    /// <summary>The answer to a request to the leader. Null if no seed node has responded.</summary>
    public sealed record Announced(Announcement? Step) : PartInput;

    public sealed record RequestFailed(PartFailure Failure) : PartInput;

    /// <summary>The answer to <see cref="PartEffect.AwaitChange"/>.</summary>
    public sealed record DecisionChanged : PartInput;

    public sealed record Reviewed(Acceptance Decision, DeclineCause? Cause = null) : PartInput;

    public sealed record StepEnded(StepOutcome Outcome) : PartInput;

    /// <summary>The answer to work that has no result.</summary>
    public sealed record WorkDone : PartInput;

    public sealed record WorkFailed(PartFailure Failure) : PartInput;

    /// <summary>The step in progress says whether it wants a <see cref="PartEffect.Supersede"/>.</summary>
    public sealed record Watch(bool IsWanted) : PartInput;

    /// <summary>The standing session has learned that a run has ended without this site.</summary>
    public sealed record RunMissed(Announcement End) : PartInput;

    public sealed record TimerFired : PartInput;

    public sealed record Leave(PartEnd End) : PartInput;
}

/// <summary>An effect of the <see cref="PartMachine"/>.</summary>
internal abstract record PartEffect
{
    private PartEffect()
    {
    }

    /// <summary>A wait for somebody else. It replaces the request in flight, whose answer the host must then drop.</summary>
    public abstract record Request : PartEffect;

    /// <summary>Asks for the current step. The leader waits briefly if its version is the known one.</summary>
    public sealed record Ask(int Known) : Request
    {
        /// <summary>Tells the leader that this process knows nothing of the run, so that it forgets the site's answers.</summary>
        public static Ask Afresh { get; } = new(-1);

        /// <summary>No announcement has version 0, so the leader answers at once.</summary>
        public static Ask Now { get; } = new(0);
    }

    /// <summary>Tells the leader that the site is still reading its data.</summary>
    public sealed record TellConsidering : Request;

    /// <summary>Tells the leader the result of the last review.</summary>
    public sealed record TellDecision : Request;

    /// <summary>Waits until a person has decided something at the site, or a place may have become free.</summary>
    public sealed record AwaitChange : Request;

    public sealed record CancelRequest : PartEffect;

    /// <summary>The site's own work. It always has an answer, and the next work starts only after that.</summary>
    public abstract record Work : PartEffect;

    /// <summary>Creates the address's working files.</summary>
    public sealed record Open : Work;

    /// <summary>Decides whether the site takes part. For a new run, that reads the site's data.</summary>
    public sealed record Review(Announcement Step) : Work;

    public sealed record Perform(Announcement Step) : Work;

    /// <summary>Keeps a standing session, which joins each accepted run without announcements.</summary>
    public sealed record Serve : Work;

    /// <summary>Makes the site decline the run because of a failed step. It fails if the node must exit instead.</summary>
    public sealed record Decline(Announcement Step, Exception Error) : Work;

    /// <summary>Releases the data and the place of the run that has ended.</summary>
    public sealed record ForgetRun(Announcement End) : Work;

    /// <summary>Ends the step in progress if the site no longer accepts its run.</summary>
    public sealed record CheckAcceptance : PartEffect;

    /// <summary>Tells the step in progress that the leader has moved on.</summary>
    public sealed record Supersede : PartEffect;

    /// <summary>Replaces the machine's only timer.</summary>
    public sealed record StartTimer(TimeSpan Due) : PartEffect;

    /// <summary>Cancels the request and the work, waits for both, and gives the address up.</summary>
    public sealed record Close(PartEnd End) : PartEffect;
}

/// <summary>How the node learns what follows a step.</summary>
internal abstract record StepOutcome
{
    private StepOutcome()
    {
    }

    /// <summary>The site has nothing more to do until the announcement changes.</summary>
    public sealed record AwaitNext : StepOutcome;

    /// <summary>The same announcement may call for something else now, such as an objection.</summary>
    public sealed record AskNow : StepOutcome;

    /// <summary>The step has sent the leader a message, and got this reply. Null if no seed node has responded.</summary>
    public sealed record Answered(Announcement? Next) : StepOutcome
    {
        /// <summary>Whether the leader may still hold an objection from the node's previous process.</summary>
        public bool MayHoldObjection { get; init; }
    }
}

internal sealed record PartFailure(PartFailureKind Kind, Exception Error);

internal enum PartFailureKind
{
    /// <summary>The site's data, code or machine cannot do what was asked.</summary>
    Local,

    /// <summary>The seed nodes refuse this node.</summary>
    Refused,
}

/// <summary>Why a node no longer follows an address.</summary>
internal sealed record PartEnd(PartEndKind Kind, string Reason, Exception? Error = null)
{
    public static PartEnd After(Exception error) => new(PartEndKind.Failed, error.Message, error);
}

internal enum PartEndKind
{
    RunEnded,
    NodeStopped,

    /// <summary>The run's model is not the site's.</summary>
    Refused,
    Failed,
}
