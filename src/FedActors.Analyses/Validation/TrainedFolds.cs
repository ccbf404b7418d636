namespace FedActors.Analyses.Validation;

/// <summary>The settings with which the sites divide their training rows into folds to cross-validate a trained model.</summary>
internal sealed record FoldTerms(int Count, ulong Seed);

/// <summary>
/// A site's training rows, divided into folds for cross-validating a model that is trained in federated rounds.
/// </summary>
internal sealed class TrainedFolds
{
    private const int NeverHeldOut = -1;

    private readonly ModelSpec _spec;
    private readonly ExampleSet _examples;
    private readonly int[] _groups, _folds;

    /// <param name="groups">The group of each example, or null if the examples are not grouped.</param>
    /// <param name="heldOutMin">
    /// The minimum number of people in a fold. If a fold would be smaller, the site holds out no rows, because comparing its
    /// updates with and without the held-out rows would disclose those rows.
    /// </param>
    public TrainedFolds(ModelSpec spec, ExampleSet examples, int[]? groups, FoldTerms terms, int heldOutMin = 1)
    {
        (_spec, _examples, _groups) = (spec, examples, groups ?? [.. Enumerable.Range(0, examples.Count)]);
        _folds = FoldDraw.Of(examples, _groups, terms.Count, terms.Seed);
        int[] sizes = [.. People.Of(_groups).CountBy(row => _folds[row]).Select(fold => fold.Value)];
        if (sizes.Length < 2 || sizes.Min() < heldOutMin)
        {
            Array.Fill(_folds, NeverHeldOut);
        }
    }

    public PredictionTarget Target => TargetOf(_examples.ClassCount);

    /// <param name="classes">The number of classes, or 0 for a numeric label.</param>
    public static PredictionTarget TargetOf(int classes) => classes switch
    {
        0 => new(PredictionKind.Mean),
        2 => new(PredictionKind.Probability),
        _ => new(PredictionKind.Classes, classes),
    };

    /// <summary>Returns the training examples for a fold, that is, all examples outside it.</summary>
    public ExampleSet Without(int fold) => _examples.Subset(RowsOf(fold, isHeldOut: false));

    /// <summary>Returns the groups of the examples of <see cref="Without"/>.</summary>
    public int[] GroupsWithout(int fold) => [.. RowsOf(fold, isHeldOut: false).Select(row => _groups[row])];

    /// <summary>
    /// Predicts each fold's rows with that fold's model, and compares the predictions with those of models trained only on this
    /// site's data. The comparison stays at the site.
    /// </summary>
    public HeldOut Predict(FoldModels models, ISiteData site, CancellationToken cancellation)
    {
        int[] folds =
            [.. Enumerable.Range(0, models.Folds.Count).Where(fold => models.Folds[fold] is not null && _folds.Contains(fold))];
        var network = LocalNetwork.Of(_spec, FoldModels.Unpack(models.First));
        HeldOut By(Func<int, float[]> modelOf) => HeldOut.Of(
            Target, [.. folds.Select(fold => network.Predict(modelOf(fold), _examples.Subset(RowsOf(fold, isHeldOut: true))))]);
        HeldOut federated = By(fold => FoldModels.Unpack(models.Folds[fold]!.Weights));
        int[] groups = [.. folds.SelectMany(fold => RowsOf(fold, isHeldOut: true)).Select(row => _groups[row])];
        OwnModelComparison.Keep(site, "model", federated, groups, warnings => By(fold =>
            new NetworkAlone(network, models.Alone.Seed, models.Alone.Local.ClassWeights, cancellation)
                .Train(Without(fold), GroupsWithout(fold), warnings)));
        return (federated with { People = People.Of(groups) }).Predictable();
    }

    private int[] RowsOf(int fold, bool isHeldOut) =>
        [.. Enumerable.Range(0, _folds.Length).Where(row => (_folds[row] == fold) == isHeldOut)];
}
