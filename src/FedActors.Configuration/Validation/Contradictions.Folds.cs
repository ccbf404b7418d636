namespace FedActors.Configuration.Validation;

internal static partial class Contradictions
{
    /// <summary>What cannot be cross-validated by training. Analyses have rules of their own.</summary>
    private static void RefuseFolds(ConfigSection root, FederationOptions options)
    {
        if (options.Validation is not { } plan)
        {
            return;
        }

        const string Name = "validation.folds", Instead = "Set validation.folds, or fit the model with analysis.kind = glm.";
        Refuse(root, plan.FoldColumn is not null, "validation.fold-column", $"a trained model has drawn folds only. {Instead}");
        Refuse(root, plan.LeaveOneSiteOut, "validation.leave-one-site-out",
            $"a trained model has folds within sites only. {Instead}");
        string? obstacle = options switch
        {
            { Run.Privacy: not null } or { Run.Local.ExamplePrivacy: not null } =>
                "each fold would spend the privacy budget again, and the scores would leave the sites without noise",
            { Run.IsEvaluation: true } or { DrawsUpdates: true } => "this run trains no model on rows",
            { Model.IsOfProcess: true } =>
                $"FedActors cannot score single rows of model.kind = {SettingType.Kebab(options.Model.Kind)}; "
                + "it can for logistic, softmax, linear and mlp",
            { Data: { IsTable: false, Source: not DataSource.Declared } or { Schema.Picture: not null } } =>
                $"folds divide the rows of tables, and data.source is {SettingType.Kebab(options.Data.Source)}",
            { Model.Trained.Count: > 0 } => "training.parameters trains only a part of the model, which the folds do not support",
            _ when !options.Strategy.Create(options.Run.Local).HasGlobalModel =>
                $"strategy.name = {options.Strategy.Name} has no global model to score, because layers stay at the sites",
            _ => null,
        };
        Refuse(root, obstacle is not null, Name,
            $"found {plan.Folds}, but {obstacle}. Remove it; data.test-share sets test rows apart.");
    }
}
