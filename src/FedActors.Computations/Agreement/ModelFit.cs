namespace FedActors.Computations.Agreement;

/// <summary>Whether a run's model can predict what the sites' tables have.</summary>
internal static class ModelFit
{
    /// <summary>Says what to change where it cannot.</summary>
    /// <param name="schema">What the sites have; null where they do not say it.</param>
    public static void Require(FederationOptions run, Schema? schema)
    {
        ModelKind kind = run.Model.Kind;
        int declared = run.Data.Declared.Classes;
        string? flaw = schema is null
            ? kind switch
            {
                ModelKind.Cnn or ModelKind.Resnet18 when FederatedTaskFactory.IsToldBySites(run) =>
                    "no site tells what its pictures are like. Say it in the run's file, for example data.declared { picture = [1, 28, 28], classes = 10 }.",
                ModelKind.Linear when declared > 0 => $"no site tells what its table has, and data.declared.classes = {declared}; model.kind = linear predicts a number. Set data.declared.classes = 0.",
                ModelKind.Softmax or ModelKind.Logistic when declared == 0 =>
                    $"no site tells what its table has, and data.declared.classes = 0 stands for a number; model.kind = {kind.ToString().ToLowerInvariant()} tells classes apart. Set model.kind = linear or mlp.",
                ModelKind.Logistic when declared > 2 => $"no site tells what its table has, and data.declared.classes = {declared}; model.kind = logistic tells 2 apart. Set model.kind = softmax or mlp.",
                _ => null,
            }
            : !schema.Label.IsClass && kind is ModelKind.Softmax or ModelKind.Logistic
            ? $"the sites predict the number \"{schema.Label.Name}\"; model.kind = {kind.ToString().ToLowerInvariant()} tells classes apart. Set model.kind = linear or mlp at the seed, or data.csv.regression = false at the sites."
            : schema.Label.IsClass && kind == ModelKind.Linear
            ? $"the sites predict the classes of \"{schema.Label.Name}\"; model.kind = linear predicts a number. Set model.kind = softmax or mlp at the seed, or data.csv.regression = true at the sites."
            : schema.Label.Classes.Count > 2 && kind == ModelKind.Logistic
            ? $"the sites have {schema.Label.Classes.Count} classes of \"{schema.Label.Name}\" ({string.Join(", ", schema.Label.Classes.Take(10))}); model.kind = logistic tells 2 apart. Set model.kind = softmax or mlp at the seed."
            : null;
        if (flaw is not null)
        {
            throw new AgreementException(flaw);
        }
    }
}
