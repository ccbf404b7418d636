namespace FedActors.Core.Training;

/// <summary>The kinds of model that automatic training treats differently.</summary>
internal enum ModelFamily
{
    LinearRegression,
    LinearClassifier,
    Network,

    /// <summary>A user's network or script, whose parameters have no known scale.</summary>
    Own,
}

/// <summary>What an automatic run may choose. Everything else stays as the run file has it.</summary>
/// <param name="WhyNotValidated">Why the sites hold out no validation rows, as a clause; null if they do.</param>
internal sealed record AutomaticTraining(ModelFamily Family, string? WhyNotValidated)
{
    /// <summary>Whether <see cref="AveragedAdam"/> takes the server's step.</summary>
    public bool ChoosesOptimizer { get; init; }

    public bool ChoosesServerRate { get; init; }

    public bool ChoosesLocalRate { get; init; }

    public bool ChoosesSteps { get; init; }

    public bool ChoosesDecay { get; init; }

    /// <summary>Whether the run may make automatic pacing wait for slow sites.</summary>
    public bool ChoosesWaiting { get; init; }

    public bool ChoosesEnd { get; init; }

    /// <summary>Whether sites may send the mean gradient of their batches, with which unlike sites cannot drift apart.</summary>
    public bool SumsGradients { get; init; }

    /// <summary>Whether sites whose updates agree may train long tasks with Adam.</summary>
    public bool LengthensTasks { get; init; }

    /// <summary>Whether a user's network may train fewer steps than its epochs have, if the sites are unlike.</summary>
    public bool ShortensTasks { get; init; }

    /// <summary>Whether the sites can measure the inputs of the network's last layer, so that it can be fitted to sums.</summary>
    public bool FitsLastLayer { get; init; }

    /// <summary>Whether the user's code is a script, which need not use the task's batches.</summary>
    public bool IsScript { get; init; }

    /// <summary>
    /// The rounds of code that loads its own data, if it turns out to have no validation rows; null for any other model.
    /// </summary>
    public int? RoundsWithoutValidation { get; init; }

    /// <summary>Whether the run starts from a given model, which may have been trained on the validation rows.</summary>
    public bool IsPretrained { get; init; }

    public bool IsLinear => Family is ModelFamily.LinearRegression or ModelFamily.LinearClassifier;

    /// <summary>Whether the loss is strictly convex, its gradient exact, and the run free to end at the optimum.</summary>
    public bool FitsConvex => IsLinear && SumsGradients && ChoosesDecay && ChoosesServerRate && ChoosesEnd;

    /// <summary>Whether the run preserves what absent sites have taught. The benchmark turns it off for comparison.</summary>
#if FEDACTORS_PLANTED_BUG
    public bool Protects { get => field && PlantedBugs.Selected != PlantedBug.DepartedSiteForgotten; init; } = true;
#else
    public bool Protects { get; init; } = true;
#endif

    /// <summary>Whether FedActors controls the sites' loss, so that they can distil the classes of absent sites.</summary>
    public bool Distils => ChoosesOptimizer && Family != ModelFamily.Own;

    /// <summary>Says what the run chooses, and from what.</summary>
    public override string ToString()
    {
        (bool Is, string Name)[] choices =
        [
            (ChoosesOptimizer, !ChoosesLocalRate ? "the server's momentum" : "the server's optimiser"),
            (ChoosesServerRate, "the server's rate"), (ChoosesLocalRate, "the local rate"), (ChoosesSteps, "the local steps"),
            (ShortensTasks, "the local steps of unlike sites"), (ChoosesDecay, "the weight decay"),
            (ChoosesEnd, "the number of rounds"),
        ];
        string chosen = choices.Where(choice => choice.Is).Select(choice => choice.Name).ToArray() switch
        {
            [] => "no setting",
            [var one] => one,
            [.. var others, var last] => $"{string.Join(", ", others)} and {last}",
        };
        return $"automatic training chooses {chosen}"
            + (Family == ModelFamily.Own ? ", and keeps your model's optimiser and learning rate" : "")
            + (WhyNotValidated is null ? "; the sites hold out validation rows"
                    + (IsPretrained ? ", which cannot show overfitting if the model in model.from was trained on them" : "")
                : $"; it cannot stop early or choose the best model, because {WhyNotValidated}");
    }
}
