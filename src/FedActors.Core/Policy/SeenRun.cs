namespace FedActors.Core.Policy;

/// <summary>What a site remembers of a run it has taken part in.</summary>
/// <param name="Committed">The last round it has seen committed; 0 for none yet.</param>
/// <param name="NextModel">The model that round made, where the aggregator said so; null where it did not.</param>
/// <param name="Revealed">The last round for which it revealed shares that unmask a sum; 0 for none yet.</param>
public sealed record SeenRun(RoundNumber Committed, Sha256Digest? NextModel, RoundNumber Revealed = default, int Reveals = 0)
{
    /// <summary>
    /// How often a site reveals shares for one round: once, and once more for an aggregator that died between the sum and the commit. Each pair of sums
    /// over different survivors tells the difference between them.
    /// </summary>
    public const int RevealsMax = RevealLimit.Max;

    /// <summary>Hash of that round's record, where the aggregator said it.</summary>
    public Sha256Digest? Record { get; init; }

    /// <summary>The last round that this site began; 0 for none yet.</summary>
    public RoundNumber Begun { get; init; }

    public Sha256Digest? BegunModel { get; init; }

    /// <summary>Whether its tasks have said which record they go on from; then each must.</summary>
    public bool IsLinked { get; init; }

    /// <summary>How the aggregator contradicted itself, as a sentence; null while it has not. It is never forgiven by what comes later.</summary>
    public string? Flaw { get; init; }

    /// <summary>How a site says that it opens no sum of that round any more, in the words by which the aggregator knows it.</summary>
    public static string SpentWords(RoundNumber round) => RevealLimit.ReachedFor(round);

    /// <summary>How it says so where the sums that were opened start from the same model, whatever their runs were called.</summary>
    public static string SpentModelWords => RevealLimit.ReachedForModel;

    /// <summary>Whether shares may be revealed for that round once more; for one before the last, they may not.</summary>
    public bool MayReveal(RoundNumber round) => round.CompareTo(Revealed) > 0 || (round == Revealed && Reveals < RevealsMax);

    /// <summary>Why the task does not go on from here; null where it does. Rounds that this site did not see are passed over.</summary>
    public PolicyRefusal? Judge(ClientMessage.TrainTask task)
    {
        if (Flaw is not null)
        {
            return new PolicyRefusal("chain", $"{Flaw}. If the run was begun anew on purpose, give it another name, or delete the file memory.json in this node's state");
        }

        if (task.Key.Round.CompareTo(Committed) <= 0)
        {
            return new PolicyRefusal("chain",
                $"Round {task.Key.Round} is asked, and round {Committed} was seen committed: the run was led back. If it was begun anew on purpose, give it another name, or delete the file memory.json in this node's state");
        }

        if (IsLinked && task.After is null)
        {
            return new PolicyRefusal("chain", $"Round {task.Key.Round} is asked without a word of the record it goes on from; earlier tasks of the run had it");
        }

        // The first model is the configuration's, which may change for as long as nothing is committed.
        if (task.TrainedFor == Begun && Begun.Value > 1 && BegunModel is { } asked && asked != task.TrainedFrom)
        {
            return new PolicyRefusal("chain", $"Round {Begun} is asked to start from model {task.TrainedFrom.Short}; it was asked to start from {asked.Short} before");
        }

        return task.Key.Round == Committed.Next && NextModel is { } model && task.Model != model
            ? new PolicyRefusal("chain", $"Round {task.Key.Round} is asked to start from model {task.Model.Short}; round {Committed} was seen to make {model.Short}")
            : null;
    }

    /// <summary>What is known after a commit was told: each must go on from the one before, and none may be told in two ways. Rounds that this site did not see are passed over.</summary>
    /// <param name="committed">What was told; a receipt tells the round and its record too.</param>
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
            Flaw = Flaw ?? (isBroken ? $"The record of round {committed.Round} follows {committed.Previous!.Value.Short}; the record of round {Committed} was seen to be {Record!.Value.Short}" : null),
        };
    }

    private SeenRun? Contradiction(string what, Sha256Digest? seen, Sha256Digest? told) => seen is { } first && told is { } second && first != second
        ? this with { Flaw = Flaw ?? $"Round {Committed} was told with {what} {first.Short} and with {second.Short}" }
        : null;
}

/// <summary>
/// What sums with a site's updates in them have told of whether it took part, over all runs. Releases with Gaussian noise of the multipliers z tell together as much as
/// one whose 1 / z^2 is the sum of theirs.
/// </summary>
/// <param name="InverseSquares">The sum of 1 / z^2; 0 for nothing. No credit is taken for rounds without this site.</param>
public readonly record struct SpentPrivacy(double InverseSquares)
{
    /// <summary>The epsilon at that delta, exact.</summary>
    /// <param name="delta">Above 0 and below 1.</param>
    public double Epsilon(double delta) => InverseSquares == 0 ? 0 : GaussianMechanism.Epsilon(1 / Math.Sqrt(InverseSquares), delta);

    public SpentPrivacy With(double inverseSquare) => new(InverseSquares + inverseSquare);
}
