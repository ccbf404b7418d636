using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Additive;
using FedActors.Analyses.SavedModels.AutoModels;
using FedActors.Analyses.SavedModels.TreeFiles;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.SavedModels.Planned;

/// <summary>Loads boosted trees and the winners of contests as a <see cref="TableModel"/>.</summary>
internal static class PlannedModels
{
    /// <summary>The plan of plain trees has one feature for each column.</summary>
    public static TableModel Load(TreeModelFile file)
    {
        TreeModel trees = file.Model;
        bool isClass = trees.Label.Levels is not null;
        var plan = new FeaturePlan(
            new PlannedLabel(trees.Label, isClass ? LabelKind.Class : LabelKind.Number, Size: 0), trees.Features,
            [.. trees.Features.Select(each =>
                new PlannedFeature(FeatureKind.Value, each.Name) { Levels = each.Levels?.Count ?? 0 })],
            Words: [], Series: null);
        var features = new PlanFeatures(plan, file.Schema, written: []);
        OutputLink ofNumber = trees.IsNonNegative ? OutputLink.NonNegative : OutputLink.Identity;
        OutputLink link = isClass ? OutputLink.CreateSoftmax(trees.Outputs) : ofNumber;
        return new TableModel(file.Card, features, [new TreeSum(features, trees)], link)
        {
            Ranges = new(SplitRanges.List(trees)),
        };
    }

    /// <param name="schema">How rows are read, if another model decides that.</param>
    public static TableModel Load(AutoModelFile file, Schema? schema = null)
    {
        (FeaturePlan plan, PlannedModel model) = (file.Plan, file.Model);
        var features = new PlanFeatures(plan, schema ?? file.Schema, file.WrittenColumns)
        {
            IsOneBlock = plan.ReadsPast, HasTerms = model.Weights is not [], ErrorScale = model.ErrorScale,
        };
        IModelPart?[] parts =
        [
            plan.HasLevel ? new SeriesLevel(features) : null,
            features.HasTerms ? new SplineTerms(features, model.Weights) : null,
            new TreeSum(features, file.Trees) { IsLogarithm = model.Link == Link.Log },
        ];
        IModelPart[] summands = [.. parts.OfType<IModelPart>()];
        OutputLink link = CreateLink(plan.Label, model.Link);
        if (plan.Smoothing is not null)
        {
            summands = [new CorrectedForecast(features, model.Start, summands)];
        }

        return new TableModel(file.Card, features, summands, link)
        {
            // New rows are expected to be later than all training rows.
            Ranges = new(plan.Features
                .Where(each => each is { Kind: FeatureKind.Value, Deviation: > 0 } && each.Column != plan.Series?.Time)
                .SelectMany(each => TrainedRange.ListForMoments(each.Column, each.Mean, each.Deviation))),
        };
    }

    private static OutputLink CreateLink(PlannedLabel label, Link link)
    {
        if (link == Link.Logit)
        {
            return label.Outputs == 1 ? OutputLink.Logistic : OutputLink.CreateSoftmax(label.Outputs);
        }

        var loss = new ModelLoss(label, link);
        double[] Apply(double[] margins)
        {
            for (int row = 0; row < margins.Length; row++)
            {
                loss.Predict(margins.AsSpan(row, 1));
            }

            return margins;
        }

        return new OutputLink(link == Link.Log ? MarginKind.Logarithm : MarginKind.Value, 1, Apply) { Bounds = loss.Bounds };
    }

    /// <summary>The recent level of a row's series, from which a forecast starts.</summary>
    private sealed class SeriesLevel(PlanFeatures planned) : IModelPart
    {
        public string ExplanationNote => "the bias includes the recent level of the row's series";

        public double[] ComputeMargins(InputBlock rows) => [.. planned.Compute(rows).Levels!];

        public void AddContributions(InputBlock rows, int row, double[][] sums) =>
            sums[0][^1] += planned.Compute(rows).Levels![row];

        public string Export(OnnxGraph graph, string[] features) => throw new NotSupportedException();
    }
}
