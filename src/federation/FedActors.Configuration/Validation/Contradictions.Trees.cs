namespace FedActors.Configuration.Validation;

/// <content>Rejects the settings that boosted trees cannot honour, beyond those that no study can.</content>
internal static partial class Contradictions
{
    public static void RefuseForTrees(ConfigSection root, FederationOptions options)
    {
        (DataOptions data, RunOptions run) = (options.Data, options.Run);
        Refuse(root, run.RoundsMax == 0, "run.rounds",
            "found 0, which evaluates a model without training, but trees do not support that. Score the model on a table with "
            + "fedactors predict.");
        Refuse(root, options.SyntheticTraining, "training.synthetic", "trees are grown from real rows and cannot use synthetic "
            + "updates; remove this setting.");
        Refuse(root, options is { Validation: not null, Model.From: not null }, "validation",
            "the trees in model.from may have been grown on the held-out rows, which would inflate the scores. Remove one of "
            + "the two settings.");
        RefuseFoldsInTime(root, options);
        RefuseBestWithoutMetric(root, run);
        if (run.BestBy is { } by)
        {
            const string Name = "run.best-by";
            string found = $"found {run.BestMetric ?? by.Name()}, but";
            bool knowsLabel = data.IsTable || data.RequestForSites.Regression is not null;
            Refuse(root, by == ModelMeasure.Named, Name,
                $"{found} only scripts can define their own metrics; use one of {string.Join(", ", ModelMeasures.Names)}.");
            Refuse(root,
                run.BestDirection is { } direction && direction == MetricDirection.Max != MetricGoal.Of(by).IsMoreBetter, Name,
                $"{found} run.best-direction would select the model with the worst value of this metric; remove "
                + "run.best-direction.");
            Refuse(root, knowsLabel && by != ModelMeasure.Loss && by.IsOfClasses() == data.IsRegression, Name,
                data.IsRegression ? $"{found} the model predicts numbers; use loss, mean-absolute-error or r2."
                : $"{found} the model predicts classes; use loss, accuracy, auc, precision, recall or f1.");
            Refuse(root, data.TestShare == 0, Name,
                $"{found} there are no test rows to compute this metric; set data.test-share, for example to 0.2.");
        }
    }
}
