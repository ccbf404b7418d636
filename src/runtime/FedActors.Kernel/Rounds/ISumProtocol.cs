namespace FedActors.Core.Rounds;

/// <summary>
/// The aggregator's side of the protocol that sums a round's updates: in the clear (<see cref="PlainSum"/>), masked, encrypted
/// or with noise. The client's side is <see cref="ISumClient"/>.
/// </summary>
internal interface ISumProtocol
{
    /// <summary>Returns the reason why the updates of a cohort of the given size cannot be summed, or null if they can.</summary>
    string? ValidateCohort(int cohort, double clipNorm);

    /// <summary>Adds the protocol's parameters to a round plan that was built for a plain sum.</summary>
    /// <param name="clipNorm">The round's clip bound. Used if the protocol adapts the bound between rounds.</param>
    /// <param name="carriesMetrics">Whether the updates of this round may come with named metrics.</param>
    RoundPlan Plan(RoundPlan plain, double clipNorm, bool carriesMetrics);

    /// <summary>Creates the object that enforces the protocol's limits across the rounds of a run.</summary>
    SumLimits CreateLimits() => new();

    /// <summary>
    /// Creates the protocol's logic for one attempt. The logic has no side effects and is driven by the round's state machine.
    /// </summary>
    ISumSteps CreateSteps(RoundMachine round);

    /// <summary>Creates the component that does the protocol's computation and storage for a whole run.</summary>
    ISumWork CreateWork(SumPorts ports);
}

/// <summary>
/// A sum protocol's callbacks during one attempt. Implementations must have no side effects other than calls to the
/// <see cref="RoundMachine"/>. The defaults implement a plain sum.
/// </summary>
internal interface ISumSteps
{
    /// <summary>Whether individual updates are hidden, so that nothing about them may be reported.</summary>
    bool HidesUpdates => false;

    /// <summary>Whether a client that restarted or dropped out may resume its slot.</summary>
    bool AllowsRejoin => true;

    /// <summary>The reason why clients cannot send updates yet, or null if they can.</summary>
    string? Pending => null;

    /// <summary>Whether the client in this slot cannot send its update until other clients have replied.</summary>
    bool WaitsForOthers(int slot) => false;

    /// <summary>Adds the differential privacy guarantee to the run description that is sent in each task.</summary>
    RunTerms Promise(RunTerms plain) => plain;

    /// <summary>Called after the tasks have been sent.</summary>
    void Begin() { }

    /// <summary>
    /// Handles an input that the round's state machine does not recognise: a client's reply, a timer or the result of a
    /// protocol step.
    /// </summary>
    void Step(RoundInput input) { }

    /// <summary>Resends the requests that clients have not answered.</summary>
    void Resend() { }

    /// <summary>Called when the client in the given slot can no longer be expected to reply.</summary>
    void Leave(int slot) { }

    /// <summary>Called when a client whose update is in the sum has reconnected.</summary>
    void Return(int slot) { }

    /// <summary>
    /// Called when all updates are in the sum, and again to retry after a store failure. The implementation must call
    /// <see cref="RoundMachine.MakeModel"/>, immediately or after further steps.
    /// </summary>
    void Close();

    /// <summary>Returns the round's privacy cost, for its record.</summary>
    PrivacyCharge? ChargeOf(CloseResult result) => null;

    /// <summary>Called when the attempt ends without a result.</summary>
    void Abandon() { }
}

/// <summary>
/// The part of a sum protocol that accumulates updates and does the protocol's other computation and storage. Methods are
/// called one at a time, off the actor's thread.
/// </summary>
internal interface ISumWork
{
    /// <summary>Whether the sum is usable. False if an update was only partly added.</summary>
    bool IsIntact { get; }

    /// <summary>How many times faster a value is added than a model parameter, which needs validation and conversion.</summary>
    int RelativeSpeed => 1;

    /// <summary>Loads the protocol's stored state when the run is opened. Returns the privacy budget, if there is one.</summary>
    PrivacyStanding? Load() => null;

    /// <summary>Starts an empty sum.</summary>
    /// <param name="buffers">
    /// The model's buffer tensors (non-trainable state), which are averaged at a separate fixed-point scale.
    /// </param>
    void Open(RoundEffect.OpenSum attempt, int dimension, IReadOnlyList<TensorShape> buffers);

    /// <summary>
    /// Validates an update and adds it to the sum. Returns the reason for a refusal, or null if the update was added.
    /// </summary>
    string? Add(FoldOrder order, IUpdateSource body);

    /// <summary>The exact sum of the updates.</summary>
    IClosedSum Total();

    /// <summary>
    /// Prepares the result of <see cref="Total"/> for release, for example by adding privacy noise. Returns the next round's
    /// clip bound, if the protocol adapts it.
    /// </summary>
    double? Release(RoundPlan plan) => null;

    /// <summary>Performs a protocol-specific effect and returns its result as an input for the round.</summary>
    RoundInput Perform(RoundEffect.SumStep step) => throw Unknown(step);

    /// <summary>Creates the input that reports a failed effect.</summary>
    RoundInput Failed(RoundEffect.SumStep step, string reason) => throw Unknown(step);

    static InvariantBrokenException Unknown(RoundEffect step) => new($"The sum protocol cannot perform {step.GetType().Name}.");
}

/// <summary>The services available to a sum protocol. A host passes null for any service that its runs do not need.</summary>
internal sealed record SumPorts(
    IRoundJournal Journal, IRangeRunner? Ranges, IPrivacyLedgerStore? Ledger, ISecretRandomness? Secrets,
    Func<ISiteBook>? OpenBook);
