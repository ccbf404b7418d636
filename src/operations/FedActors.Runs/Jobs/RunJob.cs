namespace FedActors.Runs.Jobs;

/// <summary>
/// What a run computes, wherever it executes. One of <see cref="File"/>, <see cref="Label"/> and <see cref="Analysis"/> defines
/// the run, or <see cref="Model"/> alone. <see cref="JobSettings"/> turns the choices into settings.
/// </summary>
internal sealed record RunJob
{
    /// <summary>The path of a run file.</summary>
    public string? File { get; init; }

    /// <summary>The column that a model predicts.</summary>
    public string? Label { get; init; }

    /// <summary>Whether <see cref="Label"/> is a number instead of a class.</summary>
    public bool IsRegression { get; init; }

    /// <summary>How far ahead <see cref="Label"/> is forecast, such as 7d.</summary>
    public string? Horizon { get; init; }

    /// <summary>The kind of a built-in model, or the path of the user's own network.</summary>
    public string? Model { get; init; }

    /// <summary>Whether <see cref="DefaultModel"/> may choose if <see cref="Model"/> is null. Otherwise it is linear.</summary>
    public bool PrefersAuto { get; init; }

    /// <summary>Whether the run stops if the sites' rows are a series, and the job does not say how to test it.</summary>
    public bool AsksAboutSeries { get; init; }

    /// <summary>The class of the user's own network.</summary>
    public string? ModelClass { get; init; }

    /// <summary>A network that the calling program has loaded, instead of <see cref="Model"/>.</summary>
    public OwnNetwork? Network { get; init; }

    /// <summary>The kind of analysis: describe, glm, cox or kaplan-meier.</summary>
    public string? Analysis { get; init; }

    /// <summary>The analysis's model in R's notation.</summary>
    public string? Formula { get; init; }

    /// <summary>The family of a glm: binomial, gaussian or poisson.</summary>
    public string? Family { get; init; }

    /// <summary>Whether the run uses secure aggregation, whatever its file says.</summary>
    public bool IsMasked { get; init; }

    /// <summary>The budget of differential privacy for each person; null for none.</summary>
    public double? Epsilon { get; init; }

    /// <summary>Changes to the settings that follow from the other members.</summary>
    public ScenarioOverrides Overrides { get; init; } = new();

    /// <summary>
    /// Returns <see cref="Overrides"/>, preceded by the settings for <see cref="IsMasked"/> and <see cref="Epsilon"/>.
    /// </summary>
    public ScenarioOverrides CollectOverrides()
    {
        string[] masks = IsMasked ? ["aggregation.encryption=secagg-plus"] : [];
        return Overrides with { Settings = [.. masks, .. PrivateJob.ListSettings(this), .. Overrides.Settings] };
    }

    /// <summary>Returns the network that <see cref="Model"/> names, or null if it names a built-in model or nothing.</summary>
    public OwnNetwork? FindOwnNetwork()
    {
        bool namesPath = Model is not null && !JobSettings.BuiltInModels.Contains(Model);
        return namesPath ? OwnNetwork.Find(Model!, ModelClass) : Network;
    }
}
