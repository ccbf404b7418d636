namespace FedActors.Configuration.Validation;

/// <content>Rejects metrics and class weights that conflict with the run's data or privacy settings.</content>
internal static partial class Contradictions
{
    /// <summary>
    /// Explains why a metric does not apply to the data's label type, and lists the metrics that do. Returns null if the metric
    /// applies.
    /// </summary>
    public static string? OfOtherKind(ModelMeasure measure, DataOptions data) => measure.IsOfClasses() != PredictsNumbers(data) ? null
        : PredictsNumbers(data) ? "the model predicts numbers; use loss, mean-absolute-error or r2." :
            "the model predicts classes; use loss, accuracy, auc, precision, recall or f1.";

    /// <summary>
    /// Rejects a <c>run.best-by</c> metric that cannot be measured. Otherwise the run would never select a best model or stop
    /// early.
    /// </summary>
    private static void RefuseBest(ConfigSection root, FederationOptions options)
    {
        RefuseBestWithoutMetric(root, options.Run);
        if (options.Run.BestBy is not { } by)
        {
            return;
        }

        const string Name = "run.best-by";
        string found = $"found {options.Run.BestMetric ?? by.Name()}, but";
        string builtIn = string.Join(", ", ModelMeasures.Names);
        Refuse(root, by == ModelMeasure.Named && !options.Model.IsOfSiteCode, Name,
            $"{found} only scripts and modules can define their own metrics; use one of {builtIn}.");
        Refuse(root, options.Run.Goal is null, Name,
            $"{found} it is not known whether higher or lower values are better; set run.best-direction = max or min. The "
            + $"direction is known for {builtIn}, dice, micro-f1 and perplexity.");
        Refuse(root, options.Run.BestDirection is { } direction && direction == MetricDirection.Max != options.Run.Goal!.IsMoreBetter, Name,
            $"{found} run.best-direction would select the model with the worst value of this metric; remove run.best-direction.");
        bool isDeclared = options.Data.Source == DataSource.Declared;
        Refuse(root, options.DrawsUpdates, Name,
            $"{found} updates are synthetic (model.kind = none or training.synthetic = true), so nothing is measured; remove "
            + "this setting.");
        string? otherKind = options.Model.IsOfSiteCode && options.Data.Source == DataSource.None
            ? null : OfOtherKind(by, options.Data);
        Refuse(root, otherKind is not null, Name, $"{found} {otherKind}");
        Refuse(root, !options.Strategy.Create(options.Run.Local).HasGlobalModel, Name,
            $"{found} with strategy.name = {options.Strategy.Name} there is no global model to evaluate, because some layers "
            + $"stay at the sites; remove this setting.");
        Refuse(root, options.Data is { IsTable: true, TestShare: 0 }, Name, $"{found} there are no test examples to compute "
            + "this metric; set data.csv.test-share, for example to 0.2.");
        Refuse(root, isDeclared && options.Run is { WithholdsLosses: true, Local.WantsMetrics: false }, Name,
            $"{found} the seed node has no test examples, and the run's privacy settings prevent sites from reporting metrics; "
            + "give the seed node test examples or remove this setting.");
    }

    private static void RefuseBestWithoutMetric(ConfigSection root, RunOptions run)
    {
        Refuse(root, run.Patience > 0 && run.BestBy is null, "run.patience",
            $"found {run.Patience}, but no metric is selected; set run.best-by, for example best-by = loss.");
        Refuse(root, run is { Target: not null, BestBy: null }, "run.target",
            $"found {run.Target}, but no metric is selected; set run.best-by, for example best-by = loss.");
        Refuse(root, run is { BestDirection: not null, BestBy: null }, "run.best-direction",
            "found a direction, but no metric is selected; set run.best-by, or remove this setting.");
    }

    private static void RefuseWeights(ConfigSection root, FederationOptions options)
    {
        if (options.Run.Local.ClassWeights is not { } weights)
        {
            return;
        }

        const string Name = "training.class-weights";
        int classes = options.Data.Source == DataSource.Declared ? options.Data.Declared.Classes : 0;
        Refuse(root, weights.Flaw() is not null, Name, $"{weights.Flaw()}.");
        Refuse(root, PredictsNumbers(options.Data), Name,
            "found weights, but the model predicts numbers, not classes; remove this setting.");
        Refuse(root, weights.IsBalanced && options.Run.Local.ExamplePrivacy is not null, Name,
            "found balanced, but balanced weights depend on each site's class counts, which training.example-privacy hides; "
            + "give a weight for each class, for example class-weights = [1, 10].");
        Refuse(root, !weights.IsBalanced && classes > 0 && weights.Numbers.Count != classes, Name,
            $"found {weights.Numbers.Count} weights, but there are {classes} classes (data.declared.classes); give one weight "
            + "per class, in class order.");
    }
}
