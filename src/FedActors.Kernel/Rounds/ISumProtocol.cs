namespace FedActors.Core.Rounds;

/// <summary>
/// How the updates of a round are summed, seen from the aggregator: in the clear (<see cref="PlainSum"/>), masked, encrypted or
/// with noise. The client's half is <see cref="ISumClient"/>.
/// </summary>
internal interface ISumProtocol
{
    /// <summary>Why the updates of so many clients cannot be summed, as a sentence; null if they can.</summary>
    string? ValidateCohort(int cohort, double clipNorm);

    /// <summary>Adds the protocol's terms to the plan of a plain round.</summary>
    /// <param name="clipNorm">The round's clip bound, if the protocol adapts it.</param>
    /// <param name="capabilitiesOf">What the clients support; null if they send no metrics in this round.</param>
    RoundPlan Plan(RoundPlan plain, double clipNorm, Func<ClientId, Capabilities?>? capabilitiesOf);

    /// <summary>What the protocol allows from round to round, for a whole run.</summary>
    SumLimits CreateLimits() => new();

    /// <summary>The pure part of one attempt, which the round's machine steps.</summary>
    ISumSteps CreateSteps(RoundMachine round);

    /// <summary>The part that computes and stores, for a whole run.</summary>
    ISumWork CreateWork(SumPorts ports);
}

/// <summary>
/// What a sum protocol does at each point of one attempt. It acts through its <see cref="RoundMachine"/> and is as pure. The
/// defaults are those of a plain sum.
/// </summary>
internal interface ISumSteps
{
    /// <summary>Whether single updates are hidden, so that nothing about one may be reported.</summary>
    bool HidesUpdates => false;

    /// <summary>Whether a client that restarted or dropped out may take its slot up again.</summary>
    bool AllowsRejoin => true;

    /// <summary>Why no client can have sent its update yet, as a sentence; null once they can.</summary>
    string? Pending => null;

    /// <summary>What the tasks promise of differential privacy.</summary>
    RunTerms Promise(RunTerms plain) => plain;

    /// <summary>The tasks are sent.</summary>
    void Begin() { }

    /// <summary>An input that the round itself does not know: a client's reply, a timer, the result of a step.</summary>
    void Step(RoundInput input) { }

    /// <summary>It is time to repeat unanswered requests.</summary>
    void Resend() { }

    /// <summary>The client of that slot will not answer any more.</summary>
    void Leave(int slot) { }

    /// <summary>A client whose update is in the sum has reconnected.</summary>
    void Return(int slot) { }

    /// <summary>
    /// All updates are in the sum, or a store failed on the way from here and is asked again. Leads to
    /// <see cref="RoundMachine.MakeModel"/>, at once or after further steps.
    /// </summary>
    void Close();

    /// <summary>What the round has cost of the privacy budget, for its record.</summary>
    PrivacyCharge? ChargeOf(CloseResult result) => null;

    /// <summary>The attempt ends without a result.</summary>
    void Abandon() { }
}

/// <summary>The sum itself, and whatever else a protocol computes or stores. One call at a time, off the actor's turn.</summary>
internal interface ISumWork
{
    /// <summary>False if an update broke off while it was added.</summary>
    bool IsIntact { get; }

    /// <summary>
    /// Reads what the protocol has stored, when the run is opened. Returns the privacy budget, if there is one.
    /// </summary>
    PrivacyStanding? Load() => null;

    /// <summary>Starts an empty sum.</summary>
    /// <param name="buffers">The tensors that are averaged in a scale of their own.</param>
    void Open(RoundEffect.OpenSum attempt, int dimension, IReadOnlyList<TensorShape> buffers);

    /// <summary>Checks an update and adds it. Returns why it is refused, or null.</summary>
    string? Add(FoldOrder order, IUpdateSource body);

    /// <summary>The exact sum of the updates.</summary>
    IClosedSum Total();

    /// <summary>
    /// Prepares <see cref="Total"/> for release. Returns the next round's clip bound, if the protocol adapts it.
    /// </summary>
    double? Release(RoundPlan plan) => null;

    /// <summary>Performs one of the protocol's own effects and returns the input that answers it.</summary>
    RoundInput Perform(RoundEffect.SumStep step) => throw Unknown(step);

    /// <summary>The input that answers an effect which could not be performed.</summary>
    RoundInput Failed(RoundEffect.SumStep step, string reason) => throw Unknown(step);

    static InvariantBrokenException Unknown(RoundEffect step) => new($"The sum protocol cannot perform {step.GetType().Name}.");
}

/// <summary>What the work of a sum protocol may use. A host leaves null what its runs do not need.</summary>
internal sealed record SumPorts(
    IRoundJournal Journal, IRangeRunner? Ranges, IPrivacyLedgerStore? Ledger, ISecretRandomness? Secrets,
    Func<ISiteBook>? OpenBook);
