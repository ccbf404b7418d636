namespace FedActors.Analyses.SavedModels.Planned;

/// <summary>What a forecast returns beside one prediction for each row.</summary>
internal sealed record ForecastRequest
{
    /// <summary>The limits of a coverage. A smaller number is more likely an error rate, such as 0.05.</summary>
    public const double CoverageMin = 0.5, CoverageMax = 0.999;

    /// <summary>Whether to predict the times after the table's end too.</summary>
    public bool ContinuesSeries { get; init; }

    /// <summary>The intervals whose lower and upper bounds follow each predicted value, such as 0.8.</summary>
    public IReadOnlyList<double> Coverages { get; init; } = [];

    /// <summary>Whether to fill a <see cref="ForecastTrace"/>.</summary>
    public bool IsTraced { get; init; }

    /// <summary>Returns why a model gives no prediction intervals and what to do, or null if it gives them.</summary>
    /// <param name="model">Null for a model that is not loaded as one of a table.</param>
    public static string? FindIntervalObstacle(TableModel? model) => model?.Features is PlanFeatures { HasIntervals: true }
        ? null
        : FindChartObstacle(model) ?? "it was trained with a node of an earlier release, which measured none. Upgrade all nodes, "
            + "and train it again.";

    /// <summary>Returns why a model's predictions cannot be drawn and what to do, or null if they can.</summary>
    /// <inheritdoc cref="FindIntervalObstacle"/>
    public static string? FindChartObstacle(TableModel? model) => model switch
    {
        not { Features: PlanFeatures { Forecast: not null } } =>
            "it is not a forecast. To train one, set model.kind = auto, data.time-column and model.horizon.",
        { Schema.Label.IsClass: true } => "it forecasts a class, not a number. Read the probability of each class instead.",
        _ => null,
    };
}
