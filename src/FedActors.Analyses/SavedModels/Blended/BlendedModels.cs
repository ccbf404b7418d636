using FedActors.Analyses.Fitters.Boosting;
using FedActors.Analyses.SavedModels.AutoModels;
using FedActors.Analyses.SavedModels.Planned;

namespace FedActors.Analyses.SavedModels.Blended;

/// <summary>Joins a global and an own model into one <see cref="TableModel"/>, which reads rows as the global one does.</summary>
internal static class BlendedModels
{
    /// <summary>A class that the own model lacks keeps its global margin, and so does the mean of the other classes.</summary>
    public static TableModel Join(TableModel global, AutoModelFile ownFile, Blend blend)
    {
        TableModel own = PlannedModels.Load(ownFile, global.Schema);
        (int margins, int[] classes) = (global.Link.Margins, FindClasses(global, ownFile));
        MarginMap restore = MarginMap.Restore(margins, classes), replaced = MarginMap.Centre(margins, classes).Append(restore);
        MarginMap added = MarginMap.Centre(own.Link.Margins, [.. Enumerable.Range(0, classes.Length)]).Append(restore);
        var ofOwn = MarginMap.Create(added.Inputs, margins, (from, to) => blend.OwnWeight * added[from, to]);
        var ofGlobal = MarginMap.Create(
            margins, margins, (from, to) => (from == to ? 1 : 0) + ((blend.GlobalWeight - 1.0) * replaced[from, to]));
        double RuleOut(int margin) => margins == 1 || classes.Contains(margin) ? 0 : Math.Log(LabelCensus.EmptyClassShare);
        IModelPart[] parts = blend.IsAlone
            ? [new Member(own, ofOwn, [.. Enumerable.Range(0, margins).Select(RuleOut)])]
            : [new Member(own, ofOwn, restore.Apply([.. blend.Offsets])), new Member(global, ofGlobal, new double[margins])];
        return global with
        {
            Card = global.Card with { Privacy = null },
            Features = new SharedFeatures(global.Features, own.Features), Parts = parts,
        };
    }

    /// <summary>Returns the global model's index of each class of the own model, or -1.</summary>
    public static int[] FindClasses(TableModel global, AutoModelFile own) =>
        [.. (own.Plan.Label.Column.Levels ?? []).Select(name => global.Schema.Label.Classes.ToList().IndexOf(name))];

    private sealed class SharedFeatures(ModelFeatures global, ModelFeatures own) : ModelFeatures(global.Schema, global.Gaps)
    {
        public override SchemaColumn? Label => global.Label;

        public override string[] WrittenColumns => global.WrittenColumns;

        public override string[] Sources => global.Sources;

        public override IEnumerable<string> OptionalColumns => global.OptionalColumns;

        public override IEnumerable<string> WideColumns => global.WideColumns.Union(own.WideColumns);

        public override bool MayLackAll => global.MayLackAll;

        public override void Prepare(InputBlock rows) => global.Prepare(rows);

        public override string DescribeFailure(InputBlock rows, int row) => global.DescribeFailure(rows, row);

        /// <summary>Each member computes its own features from the columns.</summary>
        public override string[] Export(OnnxGraph graph, string[] columns) => columns;
    }

    private sealed class Member(TableModel model, MarginMap map, double[] offsets) : IModelPart
    {
        public string? ExplanationNote =>
            model.Parts.Select(part => part.ExplanationNote).OfType<string>().ToArray() is [_, ..] notes
                ? string.Join("; ", notes)
                : null;

        public double[] ComputeMargins(InputBlock rows) =>
            [.. map.Apply(model.ComputeMargins(rows)).Select((margin, at) => margin + offsets[at % offsets.Length])];

        public void AddContributions(InputBlock rows, int row, double[][] sums)
        {
            double[][] unmapped = [.. Enumerable.Range(0, map.Inputs).Select(_ => new double[sums[0].Length])];
            Array.ForEach(model.Parts, part => part.AddContributions(rows, row, unmapped));
            for (int output = 0; output < sums.Length; output++)
            {
                sums[output][^1] += offsets[output];
                for (int input = 0; input < map.Inputs; input++)
                {
                    System.Numerics.Tensors.TensorPrimitives.MultiplyAdd(
                        unmapped[input], map[input, output], sums[output], sums[output]);
                }
            }
        }

        public string Export(OnnxGraph graph, string[] features)
        {
            string[] computed = model.Features.Export(graph, features);
            string margins = graph.Sum(model.Parts.Select(part => part.Export(graph, computed)));
            string mapped = graph.Apply("MatMul", margins, graph.Constant(map.Factors, map.Inputs, map.Outputs));
            return graph.Apply("Add", mapped, graph.Row(offsets));
        }
    }
}
