using System.Globalization;
using FedActors.Data.Examples;
using FedActors.Data.Names;
using FedActors.Data.Published;
using FedActors.Data.Schemas;
using FedActors.Data.Tables;
using FedActors.Data.Tables.Options;
using FedActors.Learning.Datasets;
using FedActors.Learning.Tables;

namespace FedActors.Bench.Learning;

/// <summary>
/// The heart disease tables of four hospitals (UCI: Janosi, Steinbrunn, Pfisterer, Detrano, 1988), prepared as in J. Ogier du
/// Terrail et al., "FLamby", NeurIPS 2022. Rows with missing values are dropped, the label is binary, and each hospital scales
/// the 13 features using its own training rows.
/// </summary>
internal sealed class HeartHospitals
{
    /// <summary>The hospitals' names, in index order.</summary>
    public static readonly string[] Names = ["cleveland", "hungarian", "switzerland", "va"];

    // Chest pain type and electrocardiogram are categories. The first level of each is dropped.
    private static readonly SchemaColumn[] Columns =
    [
        .. new[] { "c1", "c2", "c4", "c5", "c6", "c8", "c9", "c10" }.Select(name => new SchemaColumn(name, ColumnKind.Number)),
        new("c3", ColumnKind.Category) { Categories = ["1", "2", "3", "4"] },
        new("c7", ColumnKind.Category) { Categories = ["0", "1", "2"] },
    ];

    private const string Split = "flamby_split.csv";

    private static readonly int[] Features = [0, 1, 2, 3, 4, 5, 6, 7, 9, 10, 11, 13, 14];

    public HeartHospitals(string directory)
    {
        HashSet<(string, long)> test = TestLines(directory);
        (ExampleSet Train, ExampleSet Test)[] written = [.. Names.Select(name => Read(directory, name, test))];
        Scale[] own = [.. written.Select(sets => Scale.Of(sets.Train))];
        Sets = new SiteSets([.. written.Zip(own, (sets, scale) => scale.Apply(sets.Train))], [.. written.Zip(own, (sets, scale) => scale.Apply(sets.Test))]);
        TestInOneScale = Scale.Of(SiteSets.Pool([.. written.Select(sets => sets.Train)])).Apply(SiteSets.Pool([.. written.Select(sets => sets.Test)]));
    }

    /// <summary>Each hospital's training and test sets, scaled per hospital.</summary>
    public SiteSets Sets { get; }

    /// <summary>All test rows, scaled using the pooled training rows, as in the published pooled results.</summary>
    public ExampleSet TestInOneScale { get; }

    /// <summary>Returns the data directory, or null if the files are not on this machine.</summary>
    public static string? Find() => DatasetLocation.Find("heart-disease") is { } directory && File.Exists(Path.Combine(directory, Split)) ? directory : null;

    public static string FileOf(string directory, string name) => Path.Combine(directory, $"processed.{name}.data");

    /// <summary>Returns the test rows of the published split, as hospital names and one-based line numbers.</summary>
    public static HashSet<(string Name, long Line)> TestLines(string directory) =>
    [
        .. File.ReadLines(Path.Combine(directory, Split)).Select(line => line.Split(',')).Where(fields => fields[2] == "test")
            .Select(fields => (fields[0], long.Parse(fields[1], CultureInfo.InvariantCulture) + 1)),
    ];

    private static (ExampleSet Train, ExampleSet Test) Read(string directory, string name, HashSet<(string, long)> test)
    {
        var options = new TableOptions
        {
            Label = "c14", MissingValues = MissingValues.Drop, Spellings = [.. new[] { "2", "3", "4" }.Select(stage => new Spelling(stage, "1") { Column = "c14" })],
        };
        TableRows rows = Table.Open(FileOf(directory, name), options).Read(new Schema { Columns = Columns, Label = new SchemaLabel("c14") { Classes = ["0", "1"] } });
        ILookup<bool, int> parts = Enumerable.Range(0, rows.Lines.Count).ToLookup(row => test.Contains((name, rows.Lines[row])));
        return (Chosen(rows.Examples.Subset([.. parts[false]])), Chosen(rows.Examples.Subset([.. parts[true]])));
    }

    private static ExampleSet Chosen(ExampleSet all)
    {
        float[] features = all.Features.ToArray();
        return ExampleSet.Classification(
            [.. Enumerable.Range(0, all.Count).SelectMany(row => Features.Select(feature => features[(row * all.FeatureCount) + feature]))], Features.Length, all.Labels.ToArray(), 2);
    }

    /// <summary>Standardises all features, including category indicators, using the sample standard deviation (n - 1).</summary>
    private sealed record Scale(double[] Means, double[] Deviations)
    {
        public static Scale Of(ExampleSet rows)
        {
            double[][] columns = [.. Enumerable.Range(0, rows.FeatureCount).Select(feature => Column(rows, feature))];
            double[] means = [.. columns.Select(values => values.Average())];
            double[] deviations = [.. columns.Zip(means, (values, mean) => Math.Sqrt(values.Sum(value => (value - mean) * (value - mean)) / (values.Length - 1)))];
            return new Scale(means, [.. deviations.Select(deviation => deviation > 0 ? deviation : 1)]);
        }

        public ExampleSet Apply(ExampleSet rows)
        {
            float[] features = rows.Features.ToArray();
            for (int i = 0; i < features.Length; i++)
            {
                features[i] = (float)((features[i] - Means[i % Means.Length]) / Deviations[i % Means.Length]);
            }

            return ExampleSet.Classification(features, rows.FeatureCount, rows.Labels.ToArray(), rows.ClassCount);
        }

        private static double[] Column(ExampleSet rows, int feature)
        {
            var values = new double[rows.Count];
            for (int row = 0; row < values.Length; row++)
            {
                values[row] = rows.Features[(row * rows.FeatureCount) + feature];
            }

            return values;
        }
    }
}
