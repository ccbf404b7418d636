using FedActors.Analyses.SavedModels.Inference;
using FedActors.Analyses.SavedModels.TreeFiles;

namespace FedActors.Analyses.SavedModels.Rescoring;

/// <summary>Lets a study apply a linear model or a network that was trained in rounds.</summary>
internal sealed class NetworkScoring : IPredictiveMethod
{
    public const string Name = "network";

    private const int BlockRows = 256;

    public string Kind => Name;

    public IReadOnlyList<AnalysisSetting> Settings => [];

    /// <summary>Returns null unless the file holds a built-in model that reads the rows of every site alike.</summary>
    public static ScoredModel? Read(SavedModel saved)
    {
        if (saved.Card is not { Architecture: not null, Schema: { Picture: null } schema }
            || schema.Columns.Any(column => column is { FillNumber: null, FillCategory: null }))
        {
            return null;
        }

        using var file = new MemoryStream();
        saved.ReadDense().Write(file);
        var label = new StudyColumn(schema.Label.Name, schema.Label.IsClass ? schema.Label.Classes : null);
        IEnumerable<StudyColumn> inputs =
            schema.Columns.Select(column => TreeModelFile.ColumnOf(column) with { IsLocalTime = column.IsLocalTime });
        JsonElement model = JsonSerializer.SerializeToElement(file.ToArray(), ScoreJson.Default.ByteArray);
        return new(ScoredModel.DescribeFit(Name, label), [label, .. inputs], model) { Label = label.Name };
    }

    public AnalysisNeeds Needs(AnalysisSettings settings) =>
        new AnalysisNeeds("a network", []) { UsesFeatures = true }.WithLabel(settings.Text("label"), settings.Flag("regression"));

    public Computation Create(AnalysisSettings settings, Study study) =>
        throw new AnalysisException("a network is trained in rounds, and not by a study.");

    public PredictionKind KindOfPrediction(AnalysisSettings settings) =>
        settings.Flag("regression") ? PredictionKind.Mean : PredictionKind.Classes;

    public Predicted Predict(AnalysisSettings settings, Study study, JsonElement model, ISiteData data)
    {
        TableModel network = SavedModel.FromBytes(model.GetBytesFromBase64(), "the run's model").Load();
        double[] scores =
            [.. Enumerable.Range(0, data.Rows).Chunk(BlockRows).SelectMany(rows => network.Score(Encode(network, data, rows)))];

        // With two classes, a prediction is the probability of the second.
        double[] values = network.Schema.Label.Classes.Count == 2 ? [.. scores.Where((_, at) => at % 2 == 1)] : scores;
        return new Predicted(values, data.ArrayOf(network.Schema.Label.Name));
    }

    private static InputBlock Encode(TableModel network, ISiteData data, int[] rows)
    {
        var block = new InputBlock(network.Features);
        Array.ForEach(rows, _ => block.Add([]));
        (int width, int first) = (network.Schema.FeatureCount, 0);
        foreach (SchemaColumn column in network.Schema.Columns)
        {
            double[] values = data.ArrayOf(column.Name);
            double fill = column.FillNumber ?? column.Categories.ToList().IndexOf(column.FillCategory!);
            double limit = column.Limit ?? double.PositiveInfinity;
            for (int at = 0; at < rows.Length; at++)
            {
                double value = double.IsNaN(values[rows[at]]) ? fill : values[rows[at]];
                (int place, double input) = column.HasCategories
                    ? ((int)value, 1)
                    : (0, Math.Clamp(((float)value - column.Mean) / column.Deviation, -limit, limit));
                block.Encoded[(at * width) + first + place] = (float)input;
            }

            first += column.Width;
        }

        return block;
    }
}
