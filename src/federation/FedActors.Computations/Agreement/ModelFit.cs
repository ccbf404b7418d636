namespace FedActors.Computations.Agreement;

/// <summary>Checks that a run's model can predict the label of the sites' tables.</summary>
internal static class ModelFit
{
    /// <summary>
    /// Throws an <see cref="AgreementException"/> if the model is unsuitable for the label. The message explains the fix.
    /// </summary>
    /// <param name="schema">The sites' schema; null if they do not disclose it.</param>
    public static void Require(FederationOptions run, Schema? schema)
    {
        ModelKind kind = run.Model.Kind;
        int declared = run.Data.Declared.Classes;
        string? flaw = schema is null
            ? kind switch
            {
            _ when run.Data.ColumnOrder.Count > 0 =>
                "data.column-order cannot be applied, because no site describes its table. Set data.schema instead.",
                ModelKind.Cnn or ModelKind.Resnet18 when DeclaredSource.IsToldBySites(run) =>
                    "no site reports the shape of its images. Declare it in the run file, for example data.declared { picture "
                    + "= [1, 28, 28], classes = 10 }.",
                ModelKind.Linear when declared > 0 =>
                    $"data.declared.classes = {declared} applies because no site describes its table, but model.kind = linear "
                    + "predicts a number. Set data.declared.classes = 0.",
                ModelKind.Softmax or ModelKind.Logistic when declared == 0 =>
                    "data.declared.classes = 0 (regression) applies because no site describes its table, but model.kind = "
                    + $"{kind.ToString().ToLowerInvariant()} predicts classes. Set model.kind = linear or mlp.",
                ModelKind.Logistic when declared > 2 =>
                    $"data.declared.classes = {declared} applies because no site describes its table, but model.kind = logistic "
                    + "supports only 2 classes. Set model.kind = softmax or mlp.",
                _ => null,
            }
            : !schema.Label.IsClass && kind is ModelKind.Softmax or ModelKind.Logistic
            ? $"the sites' label \"{schema.Label.Name}\" is numeric, but model.kind = {kind.ToString().ToLowerInvariant()} "
                + "predicts classes. Set model.kind = linear or mlp at the seed node, or data.csv.regression = false at the "
                + "sites."
            : schema.Label.IsClass && kind == ModelKind.Linear
            ? $"the sites' label \"{schema.Label.Name}\" is categorical, but model.kind = linear predicts a number. Set "
                + "model.kind = softmax or mlp at the seed node, or data.csv.regression = true at the sites."
            : schema.Label.Classes.Count > 2 && kind == ModelKind.Logistic
            ? $"the sites have {schema.Label.Classes.Count} classes of \"{schema.Label.Name}\" "
                + $"({string.Join(", ", schema.Label.Classes.Take(10))}); model.kind = logistic supports only 2. Set model.kind "
                + "= softmax or mlp at the seed node."
            : null;
        if (flaw is not null)
        {
            throw new AgreementException(flaw) { Setting = schema is null ? null : "model.kind" };
        }
    }
}
