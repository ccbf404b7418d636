namespace FedActors.Configuration.Validation;

internal static partial class Contradictions
{
    /// <summary>Rejects training runs that cannot be cross-validated. Analyses have separate rules.</summary>
    private static void RefuseFolds(ConfigSection root, FederationOptions options)
    {
        if (options.Validation is not { } plan)
        {
            return;
        }

        const string Name = "validation.folds", Instead = "Set validation.folds, or fit the model with analysis.kind = glm.";
        Refuse(root, plan.FoldColumn is not null, "validation.fold-column",
            $"training runs support only random folds. {Instead}");
        Refuse(root, plan.LeaveOneSiteOut, "validation.leave-one-site-out",
            $"training runs support only folds within sites. {Instead}");
        RefuseFoldsInTime(root, options);
        string? obstacle = options switch
        {
            { Run.Privacy: not null } or { Run.Local.ExamplePrivacy: not null } =>
                "each fold would spend the privacy budget again, and the scores would leave the sites without noise",
            { Run.IsEvaluation: true } or { DrawsUpdates: true } => "this run does not train a model on rows",
            { Model.IsOfProcess: true } =>
                $"FedActors cannot score individual rows for model.kind = {SettingType.Kebab(options.Model.Kind)}, only for "
                + "logistic, softmax, linear and mlp",
            { Data: { IsTable: false, Source: not DataSource.Declared } or { Schema.Picture: not null } } =>
                $"folds require a table, which data.source = {SettingType.Kebab(options.Data.Source)} does not provide",
            { Model.Trained.Count: > 0 } =>
                "training.parameters trains only part of the model, which cross-validation does not support",
            _ when !options.Strategy.Create(options.Run.Local).HasGlobalModel =>
                $"with strategy.name = {options.Strategy.Name} there is no global model to score, because some layers stay at "
                + $"the sites",
            _ => null,
        };
        Refuse(root, obstacle is not null, Name,
            $"found {plan.Folds}, but {obstacle}. Remove this setting; use data.test-share to hold out test rows.");
    }

    private static void RefuseFoldsInTime(ConfigSection root, FederationOptions options) => Refuse(
        root, options is { Data.TimeColumn: not null, Validation: { Folds: > 0, FoldColumn: null } }, "validation.folds",
        "random folds mix earlier and later rows, which data.time-column is meant to prevent. Remove one of the two settings.");
}
