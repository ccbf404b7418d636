namespace FedActors.Core.Policy;

/// <summary>A site's record of a run that it has taken part in.</summary>
/// <param name="Committed">The last round that the site saw committed; 0 if none.</param>
/// <param name="NextModel">
/// The digest of the model that the last committed round produced; null if the aggregator did not report it.
/// </param>
/// <param name="Revealed">The last round for which the site revealed unmasking shares; 0 if none.</param>
internal sealed record SeenRun(RoundNumber Committed, Sha256Digest? NextModel, RoundNumber Revealed = default, int Reveals = 0)
{
    /// <summary>
    /// The maximum number of times a site reveals unmasking shares for one round: once normally, and once more if the
    /// aggregator fails before the commit. The limit exists because subtracting two sums over different sets of sites would
    /// expose the updates that are in only one sum.
    /// </summary>
    public const int RevealsMax = RevealLimit.Max;

    /// <summary>The hash of the last committed round's record, if the aggregator reported it.</summary>
    public Sha256Digest? Record { get; init; }

    /// <summary>The last round that this site started; 0 if none.</summary>
    public RoundNumber Begun { get; init; }

    public Sha256Digest? BegunModel { get; init; }

    /// <summary>
    /// Whether any task of the run has identified the preceding journal record. If so, every later task must also identify its
    /// preceding record.
    /// </summary>
    public bool IsLinked { get; init; }

    /// <summary>
    /// A description of how the aggregator contradicted itself; null if it has not. Once set, it is never cleared.
    /// </summary>
    public string? Flaw { get; init; }

    /// <summary>
    /// Returns the message with which a site refuses to unmask the round again. The aggregator depends on the exact wording.
    /// </summary>
    public static string SpentWords(RoundNumber round) => RevealLimit.ReachedFor(round);

    /// <summary>
    /// The refusal message used when too many sums from the same starting model have been unmasked, even across runs with
    /// different names.
    /// </summary>
    public static string SpentModelWords => RevealLimit.ReachedForModel;

    /// <summary>
    /// Whether the site may reveal unmasking shares for the round. A site never reveals shares for a round earlier than the
    /// last round that it helped to unmask.
    /// </summary>
    public bool MayReveal(RoundNumber round) => round.CompareTo(Revealed) > 0 || (round == Revealed && Reveals < RevealsMax);

    /// <summary>
    /// Returns a refusal if the task is inconsistent with the site's record of the run; otherwise null. Rounds that this site
    /// missed are not checked.
    /// </summary>
    public PolicyRefusal? Judge(ClientMessage.TrainTask task)
    {
        if (Flaw is not null)
        {
            return new PolicyRefusal("chain", $"{Flaw}. If the run was restarted on purpose, give it another name, or delete "
                + "the file memory.json in this node's state directory (node.state)");
        }

        if (task.Key.Round.CompareTo(Committed) <= 0)
        {
            return new PolicyRefusal("chain",
                $"The task is for round {task.Key.Round}, but round {Committed} was already committed: the run was rolled back. "
                + "If it was restarted on purpose, give it another name, or delete the file memory.json in this node's state "
                + "directory (node.state)");
        }

        if (IsLinked && task.After is null)
        {
            return new PolicyRefusal("chain", $"The task for round {task.Key.Round} does not identify the record that it "
                + "continues from, although earlier tasks of the run did");
        }

        // Round 1 is exempt, because the initial model comes from the configuration, which may change until the first round is
        // committed.
        if (task.TrainedFor == Begun && Begun.Value > 1 && BegunModel is { } asked && asked != task.TrainedFrom)
        {
            return new PolicyRefusal("chain", $"The task for round {Begun} starts from model {task.TrainedFrom.Short}, but an "
                + $"earlier task for that round started from {asked.Short}");
        }

        return task.Key.Round == Committed.Next && NextModel is { } model && task.Model != model
            ? new PolicyRefusal("chain", $"The task for round {task.Key.Round} starts from model {task.Model.Short}, but round "
                + $"{Committed} produced {model.Short}")
            : null;
    }

    /// <summary>
    /// Returns the state after a reported commit. Each commit must follow the previous one, and two reports of the same round
    /// must agree. Rounds that this site missed are not checked.
    /// </summary>
    /// <param name="committed">
    /// The reported commit. It may come from a receipt, which also identifies a round and its record.
    /// </param>
    public SeenRun After(ClientMessage.RoundCommitted committed)
    {
        int later = committed.Round.CompareTo(Committed);
        if (later < 0)
        {
            return this;
        }

        if (later == 0)
        {
            return Contradiction("record", Record, committed.Record) ?? Contradiction("next model", NextModel, committed.NextModel)
                ?? this with { Record = Record ?? committed.Record, NextModel = NextModel ?? committed.NextModel };
        }

        bool isBroken = committed.Round == Committed.Next && Record is not null && committed.Previous is not null && committed.Previous != Record;
        return this with
        {
            Committed = committed.Round,
            NextModel = committed.NextModel,
            Record = committed.Record,
            Flaw = Flaw ?? (isBroken ? $"The record of round {committed.Round} gives {committed.Previous!.Value.Short} as the "
                + $"previous record's hash, but the record of round {Committed} has the hash {Record!.Value.Short}" : null),
        };
    }

    private SeenRun? Contradiction(string what, Sha256Digest? seen, Sha256Digest? told) => seen is { } first && told is { } second && first != second
        ? this with { Flaw = Flaw ?? $"Round {Committed} was reported first with {what} {first.Short} and later with {what} "
            + $"{second.Short}" }
        : null;
}

/// <summary>
/// The total privacy loss of a site over all runs. Gaussian mechanisms with noise multipliers z_i compose into a single one
/// with 1 / z^2 = sum_i 1 / z_i^2.
/// </summary>
/// <param name="InverseSquares">
/// The sum of 1 / z^2 over all releases; 0 if there were none. Rounds in which this site was not sampled give no privacy
/// amplification.
/// </param>
internal readonly record struct SpentPrivacy(double InverseSquares)
{
    /// <summary>Returns the exact epsilon for the given delta.</summary>
    /// <param name="delta">Above 0 and below 1.</param>
    public double Epsilon(double delta) => InverseSquares == 0 ? 0 : GaussianMechanism.Epsilon(1 / Math.Sqrt(InverseSquares), delta);

    public SpentPrivacy With(double inverseSquare) => new(InverseSquares + inverseSquare);
}
