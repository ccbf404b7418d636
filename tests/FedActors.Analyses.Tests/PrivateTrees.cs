using System.Text.Json;
using FedActors.Analyses.Catalogue;
using FedActors.Analyses.Privacy;
using FedActors.Analyses.SavedModels.TreeFiles;
using FedActors.Analyses.SavedModels.TreeModels;
using FedActors.Analyses.StudyResults;
using FedActors.Core.Randomness;

namespace FedActors.Analyses.Tests;

/// <summary>Trains trees with <c>person-privacy</c> at one site, with seeded noise.</summary>
internal static class PrivateTrees
{
    /// <summary>Returns a model, and other rows than it was trained on, with the columns in the model's order.</summary>
    public static (TreeModel Model, BoostTable Rows) Trained(int classes)
    {
        BoostTable table = BoostTable.Untidy(1, 900, classes), other = BoostTable.Untidy(2, 150, classes);
        var study = new PrivateStudy(PlanOf(table.Columns, classes), new(), MethodCatalogue.BuiltIn);
        Study agreed = study.For(["all"], isMasked: false, colluders: 0);
        int PlaceOf(StudyColumn column) => Array.FindIndex(table.Columns, each => each.Name == column.Name);
        double[][][] people = [.. Enumerable.Range(0, table.Rows)
            .Select(row => (double[][])[[.. study.Columns.Select(column => table.Values[PlaceOf(column)][row]), 1]])];
        var site = new PrivateAnswerer(study, agreed, new(people), new SeededSecrets(1, 0, 0), _ => AnswerBook.InMemory());
        var source = new PrivateSource(study, agreed);
        byte[] state = source.Start();
        while (source.Ask(state) is { } query)
        {
            state = source.Update(state, site.Answer(query.Body, CancellationToken.None));
        }

        StudyResult result = JsonSerializer.Deserialize(source.Finish(state), ResultJson.Default.StudyResult)!;
        TreeModel model = TreeModelFile.Of(result)!.Model;
        StudyColumn[] columns = [.. model.Features, model.Label];
        return (model, new(columns, [.. columns.Select(column => other.Values[PlaceOf(column)])]));
    }

    private static StudyPlan PlanOf(StudyColumn[] columns, int classes) => new(
        [new("trees", StudyPlan.TreesKind, new Dictionary<string, IReadOnlyList<string>>
        {
            ["label"] = ["y"], ["regression"] = [classes == 0 ? "true" : "false"], ["count"] = ["5"],
        })])
    {
        Privacy = new(Epsilon: 20)
        {
            Bounds = columns.Where(each => each.Levels is null)
                .ToDictionary(each => each.Name, _ => (IReadOnlyList<double>)[-4, 4]),
            Levels = columns.Where(each => each.Levels is not null).ToDictionary(each => each.Name, each => each.Levels!),
        },
    };
}
